package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/**
 * Four hosts lose power, devices or parts of their network. Only a broken host is fenced, the others go on, and no
 * acknowledged file is lost. {@code bench/failures.sh} has the cases and their assertions; those that are left out here
 * take long, or hold only on a machine that answers in time.
 */
@Tag("system")
@Tag("alone") // its namespaces would keep the mounts of other tests
class HostFailuresIT {
    private static final int HANG_SECONDS = 1800;

    private static final List<String> POWER_AND_DEVICES = List.of(
            "leader-loses-power",
            "member-loses-power",
            "leader-freezes",
            "member-freezes",
            "leader-devices-hang",
            "leader-devices-fail",
            "member-devices-hang",
            "member-devices-fail",
            "all-devices-hang",
            "status-ends-while-devices-hang",
            "status-names-the-leader",
            "status-names-the-member");

    private static final List<String> NETWORK = List.of(
            "leader-is-cut-off",
            "leader-cannot-receive",
            "leader-has-no-tcp",
            "member-receives-no-udp",
            "member-receives-nothing",
            "member-loses-large-packets",
            "idle-member-returns",
            "client-is-back-in-time",
            "network-is-away-55-s",
            "network-and-devices-are-away");

    @Test
    void healthyHostsGoOnAndAreNotFenced() throws Exception {
        Programs.require("ip", "nft", "nsenter", "unshare", "setpriv", "pgrep", "kill", "python3");
        Needs.loopDevices();
        Programs.Result bridge = Programs.run(
                60,
                List.of(
                        "unshare",
                        "--net",
                        "sh",
                        "-ec",
                        "ip link add name switch type bridge; nft add table bridge probe"));
        Needs.machine(bridge.exitCode() == 0, "a kernel with bridges and nftables for them");

        // Two clusters side by side: they mostly wait.
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Programs.Result> first = threads.submit(() -> run(POWER_AND_DEVICES));
            Future<Programs.Result> second = threads.submit(() -> run(NETWORK));
            assertThat(List.of(first.get(), second.get())).allSatisfy(result -> {
                assertThat(result.exitCode()).as(result.output()).isZero();
                assertThat(result.output()).contains("check is clean");
            });
        }
    }

    private static Programs.Result run(List<String> cases) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                Path.of("..", "bench", "failures.sh").toRealPath().toString(),
                "--timeouts=test"));
        command.addAll(cases);
        Programs.Result result = Programs.run(HANG_SECONDS, command);
        System.out.println(result.output());
        return result;
    }
}
