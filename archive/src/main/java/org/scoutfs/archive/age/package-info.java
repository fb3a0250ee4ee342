/**
 * The keys of encrypted stores, and the <a href="https://c2sp.org/age">age format</a> of their objects. It knows
 * nothing of stores: {@code EncryptedStorage} applies it. The ciphers come from the JDK, and the header from the
 * library jagged.
 *
 * <ul>
 *   <li>Each write of an object has a new random key, so no nonce repeats.
 *   <li>Anybody with the public key can make an age file. So a header counts only with the proof of its origin, which
 *       is checked before it is parsed.
 *   <li>A secret key leaves {@link org.scoutfs.archive.age.AgeKey} in no text and no exception.
 * </ul>
 */
@NullMarked
package org.scoutfs.archive.age;

import org.jspecify.annotations.NullMarked;
