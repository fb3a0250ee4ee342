/**
 * {@code scoutfs status} and its page: what the mounts of this host say of themselves, put together with what the
 * metadata devices say of all, and with the state of the archives.
 *
 * <p>{@link org.scoutfs.app.status.Observer} looks once at the volumes of a {@link org.scoutfs.app.status.Selection},
 * and gives an {@link org.scoutfs.app.status.Overview}. {@link org.scoutfs.app.status.Watch} looks every five seconds,
 * keeps an hour of throughput ({@link org.scoutfs.app.status.History}) and logs when a problem begins and ends.
 * {@link org.scoutfs.app.status.StatusSite} answers browsers with the last poll: however many ask, mounts are asked
 * once. Whatever users can name reaches a page as a text of {@link org.scoutfs.app.status.Html}.
 */
@NullMarked
package org.scoutfs.app.status;

import org.jspecify.annotations.NullMarked;
