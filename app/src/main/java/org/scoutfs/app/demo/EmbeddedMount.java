package org.scoutfs.app.demo;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.device.Access;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.vfs.LocalVfs;
import org.scoutfs.vfs.PathFiles;
import org.scoutfs.vfs.SimpleCredentials;

/** The engine in this process: neither root nor FUSE. */
final class EmbeddedMount implements Stage {
    private final DemoFiles files;
    private final Host host;
    private @Nullable Mount mount;

    EmbeddedMount(DemoFiles files, Host host) {
        this.files = files;
        this.host = host;
    }

    @Override
    public synchronized void mount() throws FsException {
        mount = Mount.open(host, files.meta(), files.data(), MountOptions.parse(files.mountOptions(0)));
    }

    private synchronized LocalVfs vfs() {
        return Objects.requireNonNull(mount).vfs();
    }

    @Override
    public synchronized Volume volume() {
        return new EmbeddedVolume(
                host,
                Objects.requireNonNull(mount),
                () -> FileDevice.open(files.meta(), Access.READ_ONLY, Sharing.SHARED));
    }

    @Override
    public void write(String name, byte[] contents) throws IOException, FsException {
        new PathFiles(vfs(), SimpleCredentials.root()).copyIn(new ByteArrayInputStream(contents), "/" + name);
    }

    @Override
    public byte[] read(String name) throws IOException, FsException {
        ByteArrayOutputStream contents = new ByteArrayOutputStream();
        new PathFiles(vfs(), SimpleCredentials.root()).copyOut("/" + name, contents);
        return contents.toByteArray();
    }

    @Override
    public void remove(String name) throws FsException {
        new PathFiles(vfs(), SimpleCredentials.root()).remove("/" + name);
    }

    @Override
    public void resizeData(long bytes) throws FsException {
        vfs().archiveQueries().resizeDevices(SimpleCredentials.root(), 0, bytes / VolumeLayout.SMALL_BLOCK_SIZE);
    }

    @Override
    public void sync() throws FsException {
        vfs().syncfs();
    }

    @Override
    public synchronized void unmount() throws FsException {
        if (mount != null) {
            mount.close();
            mount = null;
        }
    }
}
