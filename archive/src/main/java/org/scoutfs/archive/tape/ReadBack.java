package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;

/**
 * Verifies the tar files that hold the new copies of one cartridge's members. This takes hours, so the verified tar
 * files are noted in {@code tape/read-back/BARCODE}, and a repeated run skips them. Not thread-safe.
 */
final class ReadBack {
    private static final String PREFIX = "tape/read-back/";
    private static final int NOTED_TOGETHER = 32;

    private final JobContext job;

    private final Label source;
    private final Set<String> read = new TreeSet<>();

    ReadBack(JobContext job, Label source) throws IOException {
        this.job = job;

        this.source = source;
        Fields note = Fields.read(job.store().storage(), PREFIX + source.barcode());
        if (note != null && note.number("labelling") == source.labelling()) {
            read.addAll(List.of(note.text("archives").split(" ", -1)));
        }
    }

    static void deleteNote(ArchiveStore store, String barcode) throws IOException {
        store.storage().delete(List.of(PREFIX + barcode));
    }

    boolean has(TapePiece copy) {
        return read.contains(copy.address().tarFileName());
    }

    /**
     * Verifies the tar files that have not been read back yet.
     *
     * @param catalog the tar files with the catalog, which are verified too
     * @return false if a destination is damaged; it is then suspect, and its copies do not count
     */
    boolean run(NeededMembers members, List<Address> catalog) throws IOException {
        Map<String, SortedSet<Integer>> unread = new TreeMap<>();
        Consumer<Address> add =
                at -> unread.computeIfAbsent(at.barcode(), _ -> new TreeSet<>()).add(at.fileNumber());
        catalog.forEach(add);
        members.forEach((_, copy) -> {
            if (copy != null && !has(copy)) {
                add.accept(copy.address());
            }
            return true;
        });
        boolean sound = true;
        for (Map.Entry<String, SortedSet<Integer>> cartridge : unread.entrySet()) {
            try (CartridgeTurns turns = job.turns(job.record(cartridge.getKey()).label())) {
                for (int number : cartridge.getValue()) {
                    job.progress(source.barcode() + ": reading back " + cartridge.getKey() + ", tape file " + number
                            + " of " + cartridge.getValue().getLast());
                    read(turns, number);
                }
            } catch (DamagedObjectException e) {
                job.line(e.getMessage() + "; the copies on it are made again, and it should be repacked too");
                sound = false;
            } finally {
                save();
            }
        }
        return sound;
    }

    private void read(CartridgeTurns turns, int number) throws IOException {
        List<TapePiece> members = job.data().members(turns.label(), number);
        if (members == null) {
            return;
        }
        for (TapePiece piece : members) {
            turns.check(piece);
        }
        read.add(TapeData.address(turns.label(), number).tarFileName());
        if (read.size() % NOTED_TOGETHER == 0) {
            save();
        }
    }

    private void save() throws IOException {
        Fields note = new Fields().with("labelling", source.labelling()).with("archives", String.join(" ", read));
        job.store().storage().put(PREFIX + source.barcode(), note.encode());
    }
}
