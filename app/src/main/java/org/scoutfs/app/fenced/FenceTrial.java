package org.scoutfs.app.fenced;

import static org.scoutfs.app.fenced.Finding.Kind.NOT_TRIED;
import static org.scoutfs.app.fenced.Finding.Kind.OK;
import static org.scoutfs.app.fenced.Finding.Kind.PROBLEM;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.scoutfs.app.status.VolumeState;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.LocalAddresses;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MountedClient;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.quorum.EarlierLeaders;

/**
 * {@code scoutfs fenced --test}: tries what can be tried without fencing (spec/interfaces/fencing.md#the-test-mode).
 * Used once, by one thread.
 */
final class FenceTrial {
    /** Exit code: no problem was found, but the script was not tried for every host. */
    static final int INCOMPLETE = 3;

    /** Exit status of a script whose test cannot judge. */
    private static final int SKIPPED = 77;

    private static final long READ_MS = 5_000;

    private final PrintWriter out;
    private final FencedService.FencedLog log;
    private int problems;
    private boolean incomplete;

    FenceTrial(PrintWriter out, FencedService.FencedLog log) {
        this.out = out;
        this.log = log;
    }

    /**
     * @param roots directories that hold one directory for each mount
     * @param addresses dotted; if empty, those of the other hosts of the mounted volumes
     * @return the exit code
     */
    int run(Path configFile, List<Path> roots, List<String> addresses) throws InterruptedException {
        try {
            FencedConfig config = FencedConfig.read(configFile);
            report(OK.of("the configuration " + config.file() + " can be used"));
            SetupCheck.of(config).forEach(this::report);
            report(agent(roots.getFirst()));
            tryScript(config, roots, addresses);
        } catch (FencedConfig.Unusable e) {
            report(PROBLEM.of(String.valueOf(e.getMessage())));
        }
        report(NOT_TRIED.of(
                "fencing itself, and the agents of other hosts: run this on each, then kill a host on purpose"));
        out.println(
                problems > 0
                        ? problems + (problems == 1 ? " problem" : " problems") + " found"
                        : incomplete ? "no problem found, but the script was not fully tried" : "no problem found");
        out.flush();
        return problems > 0 ? Failures.FAILED : incomplete ? INCOMPLETE : 0;
    }

    private void report(Finding finding) {
        problems += finding.kind() == PROBLEM ? 1 : 0;
        out.println(finding.line());
        out.flush();
    }

    private void skip(String what) {
        incomplete = true;
        report(NOT_TRIED.of(what));
    }

    private static Finding agent(Path root) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("java").contains("java"))
                .filter(process -> isAgent(ProcessText.commandLine(process.pid())))
                .filter(process -> sees(process, root))
                .findFirst()
                .map(process -> OK.of("an agent runs as process " + process.pid()
                        + "; after a change of the configuration: systemctl reload scoutfs-fenced"))
                .orElse(PROBLEM.of("no agent runs on this host: systemctl enable --now scoutfs-fenced"));
    }

    /** An agent in a container may have another directory at that path. */
    private static boolean sees(ProcessHandle process, Path root) {
        Path own = root.toAbsolutePath();
        while (own.getParent() != null && !Files.exists(own)) {
            own = own.getParent();
        }
        try {
            return Files.isSameFile(own, NameText.path(ProcessFiles.path(process.pid(), "root") + NameText.of(own)));
        } catch (AccessDeniedException e) {
            // It is another user's, and gets the benefit of the doubt.
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    static boolean isAgent(List<String> words) {
        int main = words.indexOf("org.scoutfs.app.Main");
        return main >= 0 && words.indexOf("fenced") == main + 1 && !words.contains("--test");
    }

    private void tryScript(FencedConfig config, List<Path> roots, List<String> addresses) throws InterruptedException {
        if (!SetupCheck.hasTestMode(config.script())) {
            skip(NameText.of(config.script()) + " was not run, as it might fence: it lacks the line '"
                    + SetupCheck.TEST_MARK + "'. scoutfs-fenced(8) says what a script with that line must do");
            return;
        }
        List<String> hosts = addresses.isEmpty() ? otherHosts(roots) : addresses;
        if (hosts.isEmpty()) {
            skip("the script, as no volume with another host is mounted here: give the addresses of the hosts");
        }
        for (String host : hosts) {
            long start = System.nanoTime();
            int status = config.test(host, log);
            long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (status == SKIPPED) {
                skip("a part of the script's test for " + host + ": its output says which");
            } else if (status != 0) {
                report(PROBLEM.of(
                        "the script's test for " + host + " failed with status " + status + ": see its output"));
            } else if (tookMs > EarlierLeaders.FENCE_WAIT_MS) {
                report(PROBLEM.of("the script's test for " + host + " took " + tookMs
                        + " ms, longer than a new leader waits: find the slow step"));
            } else {
                report(OK.of("the script's test for " + host + " passed in " + tookMs + " ms"));
            }
        }
    }

    /** With a time limit: a device may hang. */
    private List<String> otherHosts(List<Path> roots) throws InterruptedException {
        Map<String, Callable<List<InetAddr>>> reads = new HashMap<>();
        for (Path root : roots) {
            for (MountFacts mount : MountFacts.all(root)) {
                if (mount.metaDevice().isEmpty()) {
                    skip("the hosts of a mount below " + NameText.of(root)
                            + " that does not answer: give their addresses");
                } else {
                    reads.put(mount.metaDevice(), () -> hostsOf(mount.metaDevice()));
                }
            }
        }
        Map<String, List<InetAddr>> answers = new TimedCalls<List<InetAddr>>().ask(reads, READ_MS);
        Set<String> hosts = new TreeSet<>();
        for (String device : reads.keySet()) {
            List<InetAddr> found = answers.getOrDefault(device, List.of());
            if (found.isEmpty()) {
                skip("the hosts of the volume on " + device + ", which cannot be read: give their addresses");
            }
            found.stream().filter(host -> !LocalAddresses.contains(host)).forEach(host -> hosts.add(host.dotted()));
        }
        return List.copyOf(hosts);
    }

    /** Of all slots and mounts; empty if the device cannot be read. */
    private static List<InetAddr> hostsOf(String device) {
        try {
            VolumeState volume = VolumeState.read(NameText.path(device));
            return Stream.concat(
                            volume.slots().keySet().stream().map(volume.config()::slot),
                            volume.clients().values().stream().map(MountedClient::addr))
                    .filter(InetAddr::isPresent)
                    .toList();
        } catch (FsException e) {
            return List.of();
        }
    }
}
