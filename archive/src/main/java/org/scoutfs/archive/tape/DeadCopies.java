package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;

/**
 * Prune's notes about the copies that are no longer needed: the offsets of such members in each tar file, and the total
 * of needed bytes on each cartridge. A note is valid only in the history in which it was made, because a volume that
 * goes back in time needs old copies again. Without a valid note, everything counts as needed. Thread-safe.
 */
public final class DeadCopies {
    private static final String PREFIX = "tape/dead/";

    private final ObjectStorage storage;
    private final String history;

    /** @param history the store's current history, as returned by {@code ArchiveStore.history} */
    public DeadCopies(ObjectStorage storage, String history) {
        this.storage = storage;
        this.history = history;
    }

    /**
     * Returns the offsets of the members of a tar file that are no longer needed.
     *
     * @param tarFile the name of the tar file, as returned by {@link Address#tarFileName}
     */
    public Set<Long> of(String tarFile) throws IOException {
        Fields note = read(PREFIX + tarFile);
        return note == null
                ? Set.of()
                : Arrays.stream(note.text("offsets").split(" ", -1))
                        .map(Long::valueOf)
                        .collect(Collectors.toSet());
    }

    public void put(String tarFile, Set<Long> offsets) throws IOException {
        if (offsets.isEmpty()) {
            storage.delete(List.of(PREFIX + tarFile));
        } else {
            String text = offsets.stream().sorted().map(String::valueOf).collect(Collectors.joining(" "));
            write(PREFIX + tarFile, new Fields().with("offsets", text));
        }
    }

    /**
     * Stores how many bytes of a cartridge are still needed.
     *
     * @param then the cartridge record as it was before prune listed the tar files
     */
    public void putSum(CartridgeRecord then, long neededBytes) throws IOException {
        write(sumOf(then.label()), new Fields().with("bytes", then.bytes()).with("needed_bytes", neededBytes));
    }

    /** Returns the bytes of a cartridge that were needed at the last prune, plus all bytes written since. */
    public long neededBytes(CartridgeRecord cartridge) throws IOException {
        Fields sum = read(sumOf(cartridge.label()));
        return sum == null
                ? cartridge.bytes()
                : Math.clamp(
                        sum.number("needed_bytes") + cartridge.bytes() - sum.number("bytes"), 0, cartridge.bytes());
    }

    /**
     * Returns the object name for the total of a cartridge. It uses the name of tape file 0, which is the label and has
     * no members.
     */
    private static String sumOf(Label label) {
        return PREFIX + TapeData.address(label, 0).tarFileName();
    }

    /** Deletes the note about a tar file, and the total of its cartridge. */
    static void remove(ObjectStorage storage, Address tarFile) throws IOException {
        Address label = new Address(tarFile.barcode(), tarFile.labelling(), 0, 0);
        storage.delete(List.of(PREFIX + tarFile.tarFileName(), PREFIX + label.tarFileName()));
    }

    private void write(String name, Fields note) throws IOException {
        storage.put(name, note.with("history", history).encode());
    }

    private @Nullable Fields read(String name) throws IOException {
        Fields note = Fields.read(storage, name);
        return note != null && note.text("history").equals(history) ? note : null;
    }
}
