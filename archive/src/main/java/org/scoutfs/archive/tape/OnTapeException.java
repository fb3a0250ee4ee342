package org.scoutfs.archive.tape;

import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.tape.cartridge.Address;

/** Contents are on a cartridge that the caller does not have in a drive. */
public final class OnTapeException extends UnloadedException {
    private static final long serialVersionUID = 1L;

    private final transient Address address;

    /** @param address the address of the piece that is needed next */
    public OnTapeException(long store, CopyLocation location, Address address) {
        super(store, location, "the cartridge " + address.barcode());
        this.address = address;
    }

    public Address address() {
        return address;
    }
}
