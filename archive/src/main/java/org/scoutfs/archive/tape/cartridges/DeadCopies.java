package org.scoutfs.archive.tape.cartridges;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;

/**
 * What prune has found that nothing needs: the offsets of members for each archive, and a sum for each cartridge. A
 * note holds only in the history that it was made in, since a volume that goes back needs old copies again. Without a
 * sound note, all is needed. All threads.
 */
public final class DeadCopies {
    private static final String PREFIX = "tape/dead/";

    private final ObjectStorage storage;
    private final String history;

    /** @param history as {@code ArchiveStore.history} gives it */
    public DeadCopies(ObjectStorage storage, String history) {
        this.storage = storage;
        this.history = history;
    }

    /** @param archive as {@link Address#archive} */
    public Set<Long> of(String archive) throws IOException {
        Fields note = read(PREFIX + archive);
        return note == null
                ? Set.of()
                : Arrays.stream(note.text("offsets").split(" ", -1))
                        .map(Long::valueOf)
                        .collect(Collectors.toSet());
    }

    public void put(String archive, Set<Long> offsets) throws IOException {
        if (offsets.isEmpty()) {
            storage.delete(List.of(PREFIX + archive));
        } else {
            String text = offsets.stream().sorted().map(String::valueOf).collect(Collectors.joining(" "));
            write(PREFIX + archive, new Fields().with("offsets", text));
        }
    }

    /** @param then the record before the archives were listed */
    public void putSum(CartridgeRecord then, long neededBytes) throws IOException {
        write(sumOf(then.label()), new Fields().with("bytes", then.bytes()).with("needed_bytes", neededBytes));
    }

    /** As of the last prune, with all that was written since. */
    public long neededBytes(CartridgeRecord cartridge) throws IOException {
        Fields sum = read(sumOf(cartridge.label()));
        return sum == null
                ? cartridge.bytes()
                : Math.clamp(
                        sum.number("needed_bytes") + cartridge.bytes() - sum.number("bytes"), 0, cartridge.bytes());
    }

    /** The label is tape file 0, and has no members. */
    private static String sumOf(Label label) {
        return PREFIX + Address.of(label, label.place(), 0).archive();
    }

    /** With the sum of its cartridge. */
    static void remove(ObjectStorage storage, Address archive) throws IOException {
        Address label = new Address(archive.barcode(), archive.labelling(), 0, 0);
        storage.delete(List.of(PREFIX + archive.archive(), PREFIX + label.archive()));
    }

    private void write(String name, Fields note) throws IOException {
        storage.put(name, note.with("history", history).encode());
    }

    private @Nullable Fields read(String name) throws IOException {
        try {
            Fields note = Fields.decode(storage.get(name));
            return note.text("history").equals(history) ? note : null;
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return null;
        }
    }
}
