/**
 * This process and its host, where the JDK falls short: arguments and environment as bytes, signals, the end of other
 * processes, calls that may hang, walks of deep trees, and the name, addresses, ports and users of the host.
 */
@NullMarked
package org.scoutfs.common.system;

import org.jspecify.annotations.NullMarked;
