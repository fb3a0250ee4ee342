package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.libc.ShownText;

/** Gives access to the features of an {@link ArchiveStore} that only tape stores have. */
public final class TapeStores {
    private TapeStores() {}

    /** Whether the contents of a store are on cartridges. */
    public static boolean isTapeStore(ArchiveStore store) {
        return store.layout() instanceof TapeLayout;
    }

    public static TapeData data(ArchiveStore store) {
        return layout(store).data();
    }

    /** Returns prune's notes about unneeded copies, for the store's current history. */
    public static DeadCopies deadCopies(ArchiveStore store) throws IOException {
        return new DeadCopies(store.storage(), store.historyId());
    }

    /** Opens a copy like {@link ArchiveStore#open(CopyLocation)}, and reads its contents through the given reader. */
    public static StoredObject open(ArchiveStore store, CopyLocation location, TapeReader reader) throws IOException {
        return store.open(location, at -> layout(store).open(at, reader));
    }

    /** Returns a 'scoutfs tape' command for the store at a location, in quotes, as messages advise it. */
    public static String command(String name, String location, String arguments) {
        return "'scoutfs tape " + name + " --store " + ShownText.asArgument(location) + " " + arguments + "'";
    }

    static TapeLayout layout(ArchiveStore store) {
        if (store.layout() instanceof TapeLayout layout) {
            return layout;
        }
        throw new IllegalArgumentException(store.location() + " is not a tape store");
    }

    /** Returns the command that reads a cartridge of a store, in quotes. */
    public static String verifyCommand(ArchiveStore store, String barcode) {
        return "'scoutfs archive verify --store " + ShownText.asArgument(store.location()) + " --cartridge " + barcode
                + "'";
    }
}
