package org.scoutfs.archive.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.catalog.NamelessFile;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.mounts.MountedDevices;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Reads what has changed in a mounted volume directly from its metadata device, while the mounts keep running. Not
 * thread-safe.
 */
public final class CommittedChanges implements VolumeChanges, AutoCloseable {
    private final Runnable afterClose;
    private final BlockDevice meta;
    private final CommittedCatalog catalog;
    private boolean closed;

    /**
     * Reads the volume on a metadata device.
     *
     * @param meta is closed with this object, and also if this constructor fails
     * @param afterClose is run then
     */
    CommittedChanges(Host host, BlockDevice meta, Runnable afterClose) throws FsException, IOException {
        this.afterClose = afterClose;
        this.meta = meta;
        try {
            this.catalog = new CommittedCatalog(host, meta);
        } catch (FsException e) {
            meta.close();
            afterClose.run();
            throw e;
        }
    }

    /**
     * Opens the metadata device of a mounted volume.
     *
     * @param directory any directory within a mount on this host
     */
    static CommittedChanges of(Path directory) throws FsException, IOException, InterruptedException {
        Path device = MountedDevices.at(directory).metaDevice();
        Host host = Host.system();
        try {
            return new CommittedChanges(host, FileDevice.open(device, Access.READ_ONLY, Sharing.SHARED), host::close);
        } catch (DeviceException e) {
            host.close();
            throw DeviceErrors.notOpened("metadata device", device, e);
        }
    }

    @Override
    public CommittedCatalog.Progress read(long afterSeq, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        return catalog.read(afterSeq, visitor);
    }

    /** See {@link CommittedCatalog#inodes}. */
    public long inodes() throws FsException {
        return catalog.inodes();
    }

    /** See {@link CommittedCatalog#readRest}. */
    public CommittedCatalog.Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        return catalog.readRest(seq, firstIno, visitor);
    }

    /**
     * Returns up to {@code limit} inodes in the order of their last change of any kind, from {@code first} on, as of
     * the last commit.
     */
    public long[] changedInodes(SeqEntry first, int limit) throws FsException {
        return catalog.changedInodes(first.seq(), first.ino(), limit);
    }

    /** Returns the files among the first {@code limit} inodes that have no name, as of the last commit. */
    public List<NamelessFile> namelessFiles(int limit) throws FsException {
        return catalog.namelessFiles(limit);
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            catalog.close();
            meta.close();
            afterClose.run();
        }
    }
}
