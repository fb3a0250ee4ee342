package org.scoutfs.fs;

import java.util.Set;

/**
 * On whose behalf an operation runs. Read by the operation's thread only, not kept.
 *
 * <p>Ids are unsigned 32-bit values held in an {@code int}.
 */
public interface Credentials {
    int uid();

    int gid();

    /** True if {@code gid} is the effective group or one of the supplementary groups. */
    boolean inGroup(int gid);

    /** The supplementary groups, where they can be listed. For checks there is {@link #inGroup}. */
    default Set<Integer> groups() {
        return Set.of();
    }

    /** May be costly (a look into /proc for callers through FUSE): asked only where an operation needs it. */
    boolean capable(Capability capability);

    /** Whether attributes whose names begin with {@code trusted.} may be read, and so are listed. */
    default boolean mayReadTrusted() {
        return capable(Capability.SYS_ADMIN);
    }

    /** Permission bits that creation clears where the directory has no default ACL, 0..0777. */
    int umask();

    /**
     * True if somebody else (the kernel with default_permissions) has already made the permission, sticky bit and
     * ownership checks of this operation, so that they are not made again. The owner of the caches above then asks on
     * the caller's behalf, and so knows what is changed, and which set-id bits have to go.
     */
    boolean alreadyChecked();
}
