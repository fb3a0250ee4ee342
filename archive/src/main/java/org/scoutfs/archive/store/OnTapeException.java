package org.scoutfs.archive.store;

import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.tape.cartridge.Address;

/** Contents are on a cartridge that the caller does not have in a drive. */
public final class OnTapeException extends ColdObjectException {
    private static final long serialVersionUID = 1L;

    private final long store;
    private final transient Address address;

    /** @param address of the piece that is needed next */
    public OnTapeException(long store, Place place, Address address) {
        super(place.toString(), 0, 0, ", on the cartridge " + address.barcode());
        this.store = store;
        this.address = address;
    }

    /** Its id. */
    public long store() {
        return store;
    }

    public Address address() {
        return address;
    }
}
