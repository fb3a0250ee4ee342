package org.scoutfs.app.bulk;

import org.scoutfs.error.Errno;

/** What a person can do about a kind of failure. */
final class WhatToDo {
    private WhatToDo() {}

    /** Without a full stop; empty if the errno says it all. */
    static String about(Errno errno) {
        return switch (errno) {
            case EACCES -> "you lack a permission on it or on its directory; its owner or root can do it";
            case EPERM -> "only its owner or root may do this, and nobody while the file is under retention";
            case ENOSPC -> "the device is full; make room, then repeat the command, which goes on from here";
            case EDQUOT ->
                "a quota is used up (see `scoutfs quota report'); then repeat the command, which goes on from here";
            case EROFS -> "it is mounted read-only there";
            case ENOTEMPTY -> "somebody has made files in it meanwhile; repeat the command";
            case ENOTDIR, EISDIR -> "a directory and something else have the same name; remove or rename one of them";
            case EFAULT ->
                "the daemon cannot reach this process, for example because it runs in another container; use cp and rm"
                        + " there, or run the command beside the daemon";
            case ENOTTY -> "this is no directory of a FUSE mount of ScoutFS: use cp, rm, du";
            case ENXIO -> "no archive agent runs on this host; when one does, the same command goes on from here";
            case EIO -> "the daemon's log says more";
            default -> "";
        };
    }
}
