package org.scoutfs.app.demo;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.DaemonLauncher;
import org.scoutfs.app.mount.Unmount;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/** A FUSE mount of the demonstration's volume, with a daemon of its own. One thread at a time. */
final class DemoMount implements Stage {
    private static final long UNMOUNT_SECONDS = 120;
    private static final long KILL_SECONDS = 10;

    private final DemoFiles files;
    private final String name;
    private final String options;
    private volatile @Nullable ProcessHandle daemon;

    /** @param name of the mount point, and of the log with a suffix */
    DemoMount(DemoFiles files, String name, String options) {
        this.files = files;
        this.name = name;
        this.options = options;
    }

    String name() {
        return name;
    }

    Path directory() {
        return files.directory().resolve(name);
    }

    @Override
    public void mount() throws FsException {
        Path log = files.directory().resolve(name + ".log");
        DaemonLauncher.launch(options, files.data(), directory(), log);
        daemon = LocalMounts.daemonOf(directory());
        if (daemon == null) {
            throw new FsException(
                    Errno.EIO, "the daemon of " + NameText.of(directory()) + " is gone; see " + NameText.of(log));
        }
    }

    @Override
    public Volume volume() throws FsException {
        return new MountedVolume(NameText.of(directory()));
    }

    @Override
    public void write(String file, byte[] contents) throws IOException {
        // Files.write makes a request of each 8 KiB
        try (FileChannel channel =
                FileChannel.open(directory().resolve(file), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (ByteBuffer left = ByteBuffer.wrap(contents); left.hasRemaining(); ) {
                channel.write(left);
            }
        }
    }

    @Override
    public byte[] read(String file) throws IOException {
        // Files.readAllBytes ignores interrupts
        try (FileChannel channel = FileChannel.open(directory().resolve(file))) {
            return Channels.newInputStream(channel).readAllBytes();
        }
    }

    @Override
    public void remove(String file) throws IOException {
        Files.delete(directory().resolve(file));
    }

    @Override
    public void resizeData(long bytes) throws FsException {
        try (IoctlFile root = IoctlFile.open(NameText.of(directory()), OpenFlags.O_RDONLY)) {
            root.resizeDevices(0, bytes / VolumeLayout.SMALL_BLOCK_SIZE);
        }
    }

    @Override
    public void sync() throws IOException {
        try (FileChannel channel = FileChannel.open(directory(), StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** kill -9; returns when the process is gone. Its mount stays in the tree, dead. */
    void kill() throws IOException {
        ProcessHandle victim = daemon;
        daemon = null;
        if (victim == null) {
            return;
        }
        victim.destroyForcibly();
        try {
            ProcessEnd.await(victim, KILL_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (TimeoutException e) {
            throw new IOException("process " + victim.pid() + " does not end", e);
        }
    }

    private boolean isAlive() {
        ProcessHandle running = daemon;
        return running != null && ProcessEnd.isRunning(running);
    }

    /** Takes the name of the mount away if it is there: its daemon is dead, or ends when nobody uses it any more. */
    void detach() throws IOException, FsException {
        if (LocalMounts.at(directory()) != null) {
            Unmount.unmount(directory(), new Unmount.How(true, false), UNMOUNT_SECONDS);
        }
    }

    @Override
    public void unmount() throws IOException, FsException {
        Unmount.unmount(directory(), Unmount.How.CLEAN, UNMOUNT_SECONDS);
        daemon = null;
    }

    /** Unmounts if it is mounted, by force if need be. */
    void close() throws IOException, FsException {
        try {
            if (isAlive()) {
                unmount();
            }
        } catch (FsException e) {
            if (e.errno() != Errno.EBUSY) {
                kill();
                throw e;
            }
        } finally {
            detach();
        }
    }
}
