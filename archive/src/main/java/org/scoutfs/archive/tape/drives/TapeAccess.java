package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.scoutfs.cli.system.HostName;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.sim.LibraryFolder;

/**
 * How a process reaches tape devices.
 *
 * @param hostName a store's drives are used only on the host that its settings name
 */
public record TapeAccess(Supplier<String> hostName, Supplier<ScsiBus> bus) {
    /** As {@link LibraryFolder#create}, for commands, whose classes load nothing of the module tape. */
    public static void simulate(Path folder, int drives, int cartridges, long cartridgeBytes) throws IOException {
        LibraryFolder.create(folder, drives, cartridges, cartridgeBytes);
    }

    /** Whether this process uses a library in a folder. All of these have the same serial numbers. */
    public static boolean isSimulated() {
        return System.getenv(LibraryFolder.VARIABLE) != null;
    }

    public static TapeAccess ofHost() {
        return new TapeAccess(HostName::now, LibraryFolder::orDevicesOfHost);
    }
}
