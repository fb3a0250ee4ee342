package org.scoutfs.tape.scsi;

import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;

/** The one way to find devices. Safe for all threads. */
public interface ScsiBus {
    /** The advice for a device that is open. */
    String IN_USE = "stop the program that uses it. A library serves one volume: partition it for a second one";

    /** The tape drives and changers, without opening one. A name may be another device's after a reboot. */
    List<String> names() throws IOException;

    /** Sends no command. Fails at once if the device is open, here or in another process. */
    ScsiDevice open(String name) throws IOException;

    /** Linux's sg driver, unless the class path has a provider of this interface. */
    static ScsiBus ofHost() {
        return ServiceLoader.load(ScsiBus.class).findFirst().orElseGet(SgBus::new);
    }
}
