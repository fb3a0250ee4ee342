package org.scoutfs.tape.scsi;

import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;

/** Lists and opens the tape devices of a host. All code finds devices through it. Thread-safe. */
public interface ScsiBus {
    /** The advice in error messages about a device that is already open. */
    String IN_USE = "if this volume's agent is just starting or reloading its stores, try again. Otherwise"
            + " stop the program that uses it. A library serves one volume: partition it for a second one";

    /**
     * Returns the names of the tape drives and changers, without opening any. After a reboot, a name may belong to
     * another device.
     */
    List<String> names() throws IOException;

    /**
     * Opens a device without sending a command. Fails at once if the device is already open, in this or another
     * process.
     */
    ScsiDevice open(String name) throws IOException;

    /** Returns the bus of Linux's sg driver, unless the class path has a provider of this interface. */
    static ScsiBus ofHost() {
        return ServiceLoader.load(ScsiBus.class).findFirst().orElseGet(SgBus::new);
    }
}
