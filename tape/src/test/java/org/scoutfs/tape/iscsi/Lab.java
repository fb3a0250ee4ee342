package org.scoutfs.tape.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.scoutfs.libc.CFunction;
import org.scoutfs.testing.Needs;

/**
 * A network namespace with only loopback, for an iSCSI target. One thread lives in it, and so do the processes and
 * sockets that this thread makes.
 */
final class Lab {
    static final String TARGET = "iqn.2026-01.test:library";

    static final int CLONE_NEWNET = 0x4000_0000;
    static final int PORT = 3260;

    private final Path dir;
    private final ExecutorService inside = Executors.newSingleThreadExecutor();
    private final List<Process> processes = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();

    Lab(Path dir) throws Exception {
        Needs.mounts();
        Needs.programs("ip", "setpriv");
        this.dir = dir;
        assertThat(inside.submit(() -> CFunction.ofInt("unshare").call(CLONE_NEWNET))
                        .get())
                .isZero();
        run("ip link set lo up");
    }

    /** Starts a server, which also ends if this JVM is killed. */
    Process serve(String command) throws Exception {
        return start("exec setpriv --pdeathsig KILL " + command, "server.log");
    }

    void run(String script) throws Exception {
        Process shell = start(script, "script.log");
        assertThat(shell.waitFor(60, TimeUnit.SECONDS) && shell.exitValue() == 0)
                .as("%s%n%s", script, Files.readString(dir.resolve("script.log")))
                .isTrue();
    }

    IscsiDevice connect(int lun) throws IOException {
        Socket socket = await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(
                        () -> inside.submit(() -> new Socket(InetAddress.ofLiteral("127.0.0.1"), PORT))
                                .get(),
                        Socket::isConnected);
        sockets.add(socket);
        return new IscsiDevice(socket, TARGET, lun);
    }

    private Process start(String script, String log) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve(log).toFile());
        builder.environment().put("TGT_IPC_SOCKET", dir.resolve("socket").toString());
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        Process process = inside.submit(builder::start).get();
        processes.add(process);
        return process;
    }

    void end() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        inside.close();
    }
}
