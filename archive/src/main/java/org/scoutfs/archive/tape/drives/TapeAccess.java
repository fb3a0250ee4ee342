package org.scoutfs.archive.tape.drives;

import java.util.function.Supplier;
import org.scoutfs.cli.system.HostName;
import org.scoutfs.tape.scsi.ScsiBus;

/**
 * How a process reaches tape devices.
 *
 * @param hostName a store's drives are used only on the host that its settings name
 */
public record TapeAccess(Supplier<String> hostName, Supplier<ScsiBus> bus) {
    public static TapeAccess ofHost() {
        return new TapeAccess(HostName::now, ScsiBus::ofHost);
    }
}
