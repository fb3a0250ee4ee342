package org.scoutfs.common.ioctl;

import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.error.Errno;

/** What to do about errors that any question to a mount can end with; a command knows more about those of its own. */
final class MountAdvice {
    private MountAdvice() {}

    /** Empty where the errno's text says enough. */
    static String of(Errno errno) {
        return switch (errno) {
            case ENOTTY -> ofOtherFileSystem(ProgressOption.isTerminal(ProgressOption.STDERR));
            case ENOTCONN, ECONNABORTED ->
                "the daemon of this mount has ended: 'scoutfs umount DIR' takes the mount away, then mount it again;"
                        + " the log says why";
            case ENOLINK -> "this mount was ended by force: unmount it, then mount it again";
            case EPERM, EACCES -> "run the command as root";
            case EROFS -> "it is mounted read-only: 'mount -o remount,rw DIR' changes that";
            case EDQUOT -> "a quota rule forbids it: 'scoutfs quota-list -p DIR' shows the rules";
            case ENOSPC -> "the volume is full: 'scoutfs df -p DIR' shows which device; delete or release files";
            case EOPNOTSUPP ->
                "not on this volume: project ids, quota rules, retention and indexed attributes need format version 2,"
                        + " see 'scoutfs change-format-version --help'";
            case EIO -> "the log of the mount says why: 'cat /run/scoutfs/IDENT/log'";
            default -> "";
        };
    }

    /**
     * Scripts know the two lines that follow what is no volume, from the reference: there only a person is told more.
     */
    static String ofOtherFileSystem(boolean terminal) {
        return terminal
                ? "this path is on another file system: give one on a mounted ScoutFS volume; 'scoutfs status' shows"
                        + " where they are"
                : "";
    }
}
