package org.scoutfs.tape.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.tape.device.Failing.assertFails;
import static org.scoutfs.tape.iscsi.TgtTest.assertReads;
import static org.scoutfs.tape.iscsi.TgtTest.block;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.host.SystemHost;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.testing.Needs;

/** What tgt lacks, against the SCSI target istgt: positions and the physical end. */
@Tag("slow")
class IstgtTest {
    private static final String CONFIGURATION = """
        [Global]
          NodeBase "iqn.2026-01.test"
          PidFile DIR/pid
          AuthFile DIR/auth
          MediaDirectory DIR
          Timeout 60
          NopInInterval 0
          DiscoveryAuthMethod None
        [UnitControl]
          AuthMethod None
          Portal UC1 127.0.0.1:3261
          Netmask 127.0.0.1
        [PortalGroup1]
          Portal DA1 127.0.0.1:3260
        [InitiatorGroup1]
          InitiatorName "ALL"
          Netmask 127.0.0.1
        [LogicalUnit1]
          TargetName library
          Mapping PortalGroup1 InitiatorGroup1
          AuthMethod None
          UnitType Tape
          LUN0 Removable rw DIR/cartridge 16MB
        """;

    private final SystemHost host = new SystemHost();
    private Lab lab;
    private Drive drive;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        Needs.programs("istgt");
        lab = new Lab(dir);
        Files.writeString(dir.resolve("istgt.conf"), CONFIGURATION.replace("DIR", dir.toString()));
        Files.createFile(dir.resolve("auth"));
        lab.serve("istgt -D -c istgt.conf");
        drive = new Drive(lab.connect(0), host.clock());
        drive.awaitReady();
        drive.useVariableBlocks();
        drive.rewind();
    }

    @AfterEach
    void end() throws Exception {
        if (lab != null) {
            lab.end();
        }
        host.close();
    }

    @Test
    void locatesThePositionsThatItReported() throws IOException {
        long[] starts = new long[4];
        for (int file = 0; file < starts.length; file++) {
            starts[file] = drive.position().orElseThrow().block();
            drive.write(block(file));
            drive.write(block(10 + file));
            drive.writeFilemark();
        }
        assertThat(starts[3] - starts[2]).isEqualTo(3);
        for (int file : new int[] {2, 1, 3}) {
            assertThat(drive.locate(starts[file])).isTrue();
            assertReads(drive, file, 10 + file);
        }
    }

    @Test
    void thePhysicalEndStopsWritingAndKeepsWhatWasConfirmed() throws IOException {
        drive.write(block(1));
        drive.writeFilemark();
        assertFails(Kind.END_OF_MEDIUM, () -> {
            for (int i = 0; i < 100; i++) {
                drive.write(block(2));
            }
        });
        assertFails(Kind.POSITION_LOST, drive::writeFilemark);
        drive.rewind();
        assertReads(drive, 1);
    }
}
