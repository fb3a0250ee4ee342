package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.common.Failures;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive log}. */
@Command(
        name = "log",
        description = {
            "Show how a file or directory has changed, as the catalog in the store has it. The newest line comes last.",
            "No mount is needed, and the file may have been removed."
        },
        footer = {
            "",
            "A line for each state in which it had other attributes or contents than before: time, type and mode,"
                    + " owner, group, size, time of the last change of contents, and whether the contents are in the"
                    + " store.",
            "",
            "Example:",
            "  scoutfs archive log --store /mnt/tape /projects/report.tar"
        })
public final class LogCommand extends ListingCommand {
    @Mixin
    private StoreOptions stores = new StoreOptions();

    @Parameters(
            paramLabel = "PATH",
            description = "Name a file or directory from the root of the volume. Symbolic links are not followed.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private String path;

    @Override
    protected void list(Output out) throws FsException, IOException {
        String store = stores.names().getFirst();
        try (Host host = Host.system();
                ObjectStorage storage = stores.storage(store, host)) {
            Catalog catalog = new Catalog(storage, host.clock());
            if (catalog.latest() == null) {
                throw new FsException(
                        Errno.ENOENT,
                        "there is no catalog in '%s': name a store whose agent keeps one".formatted(store));
            }
            List<PathHistory.Moment> moments = new PathHistory(catalog, names(path), LogCommand::isArchived).moments();
            if (moments.isEmpty()) {
                throw new FsException(
                        Errno.ENOENT,
                        "no state in the catalog has '%s': name a path from the root of the volume, such as /projects/file"
                                .formatted(path));
            }
            moments.forEach(moment -> out.row(new LogRow(moment)));
        } catch (IOException e) {
            Errno errno = e.getCause() instanceof AccessDeniedException ? Errno.EACCES : Failures.errno(e);
            throw new FsException(errno, "cannot read the catalog: " + Reason.of(e), e);
        }
    }

    /** The names on the way from the root. */
    public static List<byte[]> names(String path) {
        List<byte[]> names = new ArrayList<>();
        for (String name : path.split("/", -1)) {
            if (name.equals("..")) {
                if (!names.isEmpty()) {
                    names.removeLast();
                }
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(NameText.encode(name));
            }
        }
        return names;
    }

    private static boolean isArchived(long ino, CatalogInode inode) {
        return inode.xattrs().stream()
                .filter(xattr -> NameText.decode(xattr.name()).startsWith(ArchiveStore.RECORD))
                .map(xattr -> ArchiveRecord.parse(NameText.decode(xattr.value())))
                .anyMatch(record -> record != null
                        && record.object().ino() == ino
                        && record.object().version() == inode.item().dataVersion()
                        && record.size() == inode.item().size());
    }
}
