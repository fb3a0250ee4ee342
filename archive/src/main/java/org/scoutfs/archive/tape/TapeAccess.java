package org.scoutfs.archive.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.scoutfs.common.system.HostName;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.sim.LibraryFolder;

/**
 * How a process reaches tape devices.
 *
 * @param hostName gives the name of this host. A store's drives are used only on the host that its settings name
 */
public record TapeAccess(Supplier<String> hostName, Supplier<ScsiBus> bus) {
    /**
     * Calls {@link LibraryFolder#create}. It exists so that the classes of commands need not load any class of the
     * module tape.
     */
    public static void simulate(Path folder, int drives, int cartridges, long cartridgeBytes) throws IOException {
        LibraryFolder.create(folder, drives, cartridges, cartridgeBytes);
    }

    /**
     * Returns whether this process uses a simulated library in a folder. All simulated libraries have the same serial
     * numbers.
     */
    public static boolean isSimulated() {
        return !System.getenv().getOrDefault(LibraryFolder.VARIABLE, "").isEmpty();
    }

    public static TapeAccess ofHost() {
        return new TapeAccess(HostName::now, LibraryFolder::orDevicesOfHost);
    }
}
