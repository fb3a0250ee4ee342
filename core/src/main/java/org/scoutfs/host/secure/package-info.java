/**
 * The network of a secure volume (spec/cluster/security.md#connections, spec/cluster/security.md#datagrams): it carries
 * only what comes from hosts that know the volume's secret. {@link org.scoutfs.host.secure.SecureHost} puts it over the
 * network of another host, real or simulated; the packages above do not notice. A mount of an open volume loads none of
 * it.
 *
 * <p>All cryptography is the JDK's: HKDF, HMAC, Ed25519 and TLS 1.3. Random bytes come from {@code SecureRandom}, also
 * in a simulation: no length and no decision depends on them, so seeds still repeat.
 *
 * <p><b>Threads.</b> None of its own. A handshake runs in the first read or write of a connection.
 *
 * <p><b>Locks.</b> A connection has one for its handshake and one for its writers, both held while the socket blocks,
 * never together. A reader takes neither once the handshake is over. A port has one for the state of its peers.
 */
@NullMarked
package org.scoutfs.host.secure;

import org.jspecify.annotations.NullMarked;
