package org.scoutfs.app.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.common.system.Signals;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.SystemHost;
import org.scoutfs.libc.NameText;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Identity;
import org.scoutfs.tape.device.Reservation;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.selftest.Selftest;
import org.scoutfs.tape.selftest.Stop;
import org.scoutfs.tape.sim.LibraryFolder;

/** Runs a selftest on a device of this host, and prints its report line by line. */
final class SelftestReport {
    private SelftestReport() {}

    static void run(Path device, long sizeBytes, PrintWriter out, PrintWriter err) throws FsException, IOException {
        BiConsumer<String, String> line = (name, text) -> out.println("%-17s %s".formatted(name + ":", text));
        try (SystemHost host = new SystemHost();
                ScsiDevice opened = LibraryFolder.orDevicesOfHost().open(NameText.of(device))) {
            Drive drive = new Drive(opened, host.clock());
            Reservation reservation = new Reservation(opened, host.clock());
            Stop stop = new Stop();
            for (String signal : List.of("TERM", "INT", "HUP")) {
                Signals.on(signal, () -> {
                    stop.request();
                    err.println("selftest: stopping after the command in flight");
                });
            }
            line.accept("scoutfs", BuildVersion.text());
            line.accept("system", "Linux " + System.getProperty("os.version") + " " + System.getProperty("os.arch"));
            boolean reserved = false;
            try {
                // The drive is reserved before the tape moves, because an agent may be using it through another port.
                reserved = drive.identity().type() == Identity.Type.DRIVE && reservation.take();
                new Selftest(host, drive, stop, line).run(sizeBytes);
                line.accept("result", "passed");
            } catch (InterruptedIOException e) {
                line.accept("result", "stopped");
                throw new FsException(Errno.EINTR, "stopped; the cartridge can be used for another selftest", e);
            } catch (RefusedException e) {
                line.accept("result", "refused: " + e.getMessage());
                throw e;
            } catch (IOException e) {
                line.accept("result", "failed: " + e.getMessage());
                throw e;
            } finally {
                if (reserved) {
                    reservation.end();
                }
            }
            err.println("selftest: please send us this report, with the names of your adapter and library");
        }
    }
}
