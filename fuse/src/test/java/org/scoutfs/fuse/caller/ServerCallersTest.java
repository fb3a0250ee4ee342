package org.scoutfs.fuse.caller;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.fs.Capability;
import org.scoutfs.libc.ProcessFiles;

/** What {@code /proc} says of the threads of servers. */
class ServerCallersTest {
    private static final String ALL_RIGHTS = "CapEff:\t000001ffffffffff\n";

    private final Map<String, String> proc = new HashMap<>();
    private final CallerCredentials caller = new CallerCredentials(new ProcessFiles() {
        @Override
        public String read(long tid, String name) throws IOException {
            String text = proc.get(tid + "/" + name);
            if (text == null) {
                throw new NoSuchFileException(name);
            }
            return text;
        }

        @Override
        public int ownThread() {
            return 0;
        }

        @Override
        public boolean sharesUserNamespace(int tid) {
            return true;
        }
    });

    private void thread(int tid, int process, String name, boolean ofKernel) {
        proc.put(tid + "/comm", name + "\n");
        proc.put(
                tid + "/status",
                "Name:\t" + name + "\nTgid:\t" + process + (ofKernel ? "\nPPid:\t2\n" : "\nPPid:\t1\nVmSize:\t1 kB\n")
                        + ALL_RIGHTS);
    }

    @Test
    void aThreadOfTheKernelHasNoCapabilitiesWhileItActsForAUser() {
        thread(10, 10, "nfsd", true);
        thread(11, 11, "nfsd", false);
        caller.set(1000, 1000, 10);
        assertThat(caller.capable(Capability.FSETID)).isFalse();
        assertThat(caller.isKernelNfsServer()).isTrue();
        caller.set(0, 0, 10);
        assertThat(caller.capable(Capability.FSETID)).isTrue();
        caller.set(1000, 1000, 11);
        assertThat(caller.capable(Capability.FSETID)).isTrue();
        assertThat(caller.isKernelNfsServer()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"ganesha.nfsd, NFS_SERVER", "smbd[10.0.0.7], SAMBA", "sftp-server, LOCAL"})
    void aServerIsKnownByTheNameOfItsProcess(String name, CallerKind kind) {
        thread(10, 10, name, false);
        thread(11, 10, "worker", false);
        caller.set(0, 0, 11);
        assertThat(caller.kind()).isEqualTo(kind);
        caller.set(0, 0, 12);
        assertThat(caller.kind()).isEqualTo(CallerKind.LOCAL);
    }

    @ParameterizedTest
    @CsvSource({"0x3, 0x7, false", "0x4, 0x7, true", "0x4, 0x26, false"})
    void onlyALockOfTheProcessEndsWithItsDescriptor(String descriptor, String command, boolean closed) {
        String fcntl = System.getProperty("os.arch").equals("amd64") ? "72" : "25";
        proc.put("10/syscall", fcntl + " " + descriptor + " " + command + " 0x7ffd 0x0");
        proc.put("10/fdinfo/3", "pos:\t0\n");
        caller.set(0, 0, 10);
        assertThat(caller.locksClosedDescriptor()).isEqualTo(closed);
    }
}
