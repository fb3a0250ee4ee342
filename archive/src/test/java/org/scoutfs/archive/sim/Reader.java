package org.scoutfs.archive.sim;

import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.sim.KnownTree.Contents;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.Vfs;

/** A program that reads a file, and so recalls it. It gets bytes that the file had meanwhile. */
final class Reader {
    private Reader() {}

    /** Null if the file is lost, or was removed. */
    private static @Nullable SparseBytes bytes(World world, Machine machine, Node node, BooleanSupplier removed)
            throws FsException {
        Vfs vfs = machine.node.vfs();
        try {
            boolean offline =
                    vfs.lookup(CALLER, node.ino, EmbeddedVolume.bytes(".")).offlineBlocks() > 0;
            try {
                SparseBytes bytes = SparseBytes.read(vfs, node.ino);
                if (offline) {
                    world.count(Event.RECALL);
                    if (world.tape != null && !machine.node.isMember()) {
                        world.count(Event.RECALL_ON_OTHER_HOST);
                    }
                }
                return bytes;
            } finally {
                vfs.forget(node.ino, 1);
            }
        } catch (FsException e) {
            if (removed.getAsBoolean() || isLost(world, machine, node, e)) {
                return null;
            }
            throw new AssertionError(node + " cannot be read", e);
        }
    }

    static void readUnchanged(World world, Machine machine, Node node) throws FsException {
        SparseBytes bytes = bytes(world, machine, node, () -> false);
        world.require(
                bytes == null || bytes.equals(node.contents.bytes),
                "a read of %s gives %s, not %s",
                node,
                bytes,
                node.contents);
    }

    static void read(World world, Machine machine, Node node) throws FsException {
        TreeHistory history = world.history;
        int first = history.done();
        SparseBytes bytes =
                bytes(world, machine, node, () -> !history.now().nodes.containsKey(node.id));
        List<Contents> had = history.contents(node.id, new TreeHistory.Span(first, history.last()));
        List<SparseBytes> versions =
                new ArrayList<>(had.stream().map(one -> one.bytes).toList());
        if (had.size() > 1) {
            // what a truncation has cut off meanwhile counts as zeros
            versions.add(SparseBytes.EMPTY);
        }
        world.require(
                bytes == null || had.isEmpty() || bytes.isMixOf(versions),
                "a read of %s gives %s, not %s",
                node,
                bytes,
                had);
    }

    /** Whether a failure is right: each copy of the file's offline blocks was damaged. */
    static boolean isLost(World world, Machine machine, Node node, FsException failure) throws FsException {
        if (failure.errno() != Errno.EIO
                || machine.node.isCut()
                || !(world.hasWrongControl || isLost(world, machine, node))) {
            return false;
        }
        world.count(Event.READ_OF_LOST_FILE);
        return true;
    }

    static boolean isLost(World world, Machine machine, Node node) throws FsException {
        if (!world.damaged) {
            return false;
        }
        try (VolumeFile file = machine.volume().open(node.ino, Volume.Access.READ)) {
            Map<SimulatedStore, ArchiveRecord> records = new LinkedHashMap<>();
            for (SimulatedStore store :
                    Stream.concat(world.stores.stream(), world.lost.stream()).toList()) {
                ArchiveRecord record = ArchiveRecord.of(node.ino, file, store.direct());
                if (record != null) {
                    records.put(store, record);
                }
            }
            long latest = records.values().stream()
                    .mapToLong(ArchiveRecord::version)
                    .max()
                    .orElse(0);
            return !records.isEmpty()
                    && records.entrySet().stream()
                            .allMatch(copy -> copy.getValue().version() != latest
                                    || world.lost.contains(copy.getKey())
                                    || copy.getKey().wasDamaged(copy.getValue()));
        }
    }
}
