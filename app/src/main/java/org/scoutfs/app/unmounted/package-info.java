/**
 * Commands for a volume that no host has mounted: {@code mkfs} makes one (spec/interfaces/volume-commands.md#mkfs),
 * {@code check}, {@code image} and {@code repair} read all of it, and four change it
 * (spec/interfaces/volume-commands.md#when-a-volume-counts-as-in-use): {@code change-format-version},
 * {@code change-quorum-config}, {@code prepare-empty-data-device}, {@code secure}.
 *
 * <p>They open the devices for themselves alone, and refuse with EBUSY when the metadata shows a mount that has not
 * left: on another host, or one that crashed and was not recovered. Each of the latter writes 4 KiB blocks, each stable
 * before the next, so that after a crash the volume is as before, as after, or as the same command run again makes it.
 * Only {@code secure off -p} works beside mounts.
 */
@NullMarked
package org.scoutfs.app.unmounted;

import org.jspecify.annotations.NullMarked;
