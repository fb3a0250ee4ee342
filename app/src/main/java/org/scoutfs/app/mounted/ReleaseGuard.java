package org.scoutfs.app.mounted;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.StoredCopies;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.StatMore;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveQueries.HiddenNames;
import org.scoutfs.vfs.ArchiveQueries.XattrPosition;

/**
 * Keeps {@code scoutfs release} from destroying contents of which the stores have too few copies. It needs only calls
 * that the kernel module has too, and that the file's owner may make. So it knows no rules.
 */
final class ReleaseGuard {
    private static final int LIST_BYTES = 64 << 10;

    private ReleaseGuard() {}

    /**
     * Returns if the volume has no stores, the file has no contents, or it has enough lasting copies.
     *
     * @param version the data version that the release names; the ioctl refuses it if the file changes after this check
     * @throws FsException EPERM if it has too few, EACCES if the stores are unknown, ESTALE for another version
     */
    static void requireCopy(String path, IoctlFile file, long version) throws FsException {
        StatMore more = IoctlErrors.ask("release ioctl failed", file::statMore);
        FileCalls.Stat stat = FileCalls.stat(file);
        ArchiveSettings settings = settings(path, file);
        if (settings.stores().isEmpty()) {
            return;
        }
        if (more.dataVersion() != version) {
            throw new FsException(Errno.ESTALE, Refused.version(file, version));
        }
        FileFacts facts = new VolumeFile.State(
                        stat.isRegular(),
                        stat.size(),
                        version,
                        more.onlineBlocks(),
                        more.offlineBlocks(),
                        stat.mtime(),
                        stat.ctime())
                .toFacts(stat.ino(), FileFacts.attributes(hiddenNames(file), name -> FileCalls.getXattr(file, name)));
        FileStatus status = new FileStatus(facts, Rule.UNKNOWN, Set.of(), settings.unusable());
        if (!status.hasContents()) {
            return;
        }
        if (status.copies().isEmpty()) {
            throw refusal(path, "no store of the volume has its present contents");
        }
        String why = StoredCopies.whyTooFew(path, settings, status);
        if (why != null) {
            throw refusal(path, "the stores confirm too few copies (" + why + ")");
        }
    }

    private static FsException refusal(String path, String what) {
        return new FsException(
                Errno.EPERM,
                "'" + path + "' is not released, because " + what
                        + "; 'scoutfs archive release' releases it once it is archived");
    }

    private static List<byte[]> hiddenNames(IoctlFile file) throws FsException {
        List<byte[]> names = new ArrayList<>();
        HiddenNames found = file.listHidden(new XattrPosition(0, 0), LIST_BYTES);
        while (names.addAll(found.names())) {
            found = file.listHidden(found.next(), LIST_BYTES);
        }
        return names;
    }

    private static ArchiveSettings settings(String path, IoctlFile file) throws FsException {
        try (IoctlFile root = openRoot(path, file)) {
            return ArchiveSettings.parse(FileCalls.getXattr(root, FileFacts.ARCHIVE_SETTINGS));
        }
    }

    /** Root opens the volume's root directory by its number. Others have to find it above the file. */
    private static IoctlFile openRoot(String path, IoctlFile file) throws FsException {
        try {
            return file.openInode(Volume.ROOT, OpenFlags.O_RDONLY);
        } catch (FsException refused) {
            long fsid = file.statfsMore().fsid();
            for (Path above = realPath(path).getParent(); above != null; above = above.getParent()) {
                IoctlFile root = openIfRoot(above, fsid);
                if (root != null) {
                    return root;
                }
            }
            throw new FsException(
                    Errno.EACCES,
                    "'" + path + "' is not released: the root directory of its volume cannot be read from here, so it"
                            + " is not known whether the volume has stores; run the command as root",
                    refused);
        }
    }

    private static @Nullable IoctlFile openIfRoot(Path directory, long fsid) {
        IoctlFile open = null;
        try {
            open = IoctlFile.open(NameText.of(directory), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY);
            if (FileCalls.stat(open).ino() == Volume.ROOT && open.statfsMore().fsid() == fsid) {
                return open;
            }
        } catch (FsException _) {
            // The directory cannot be read, or is on another file system.
        }
        if (open != null) {
            open.close();
        }
        return null;
    }

    private static Path realPath(String path) throws FsException {
        try {
            return NameText.path(path).toRealPath();
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot resolve '" + path + "': " + Reason.of(e), e);
        }
    }
}
