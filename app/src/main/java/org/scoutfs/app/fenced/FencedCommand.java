package org.scoutfs.app.fenced;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.common.system.Signals;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.format.InetAddr;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs fenced}. */
@Command(
        name = "fenced",
        exitCodeList = {
            "0:It was stopped by a signal, or --test found no problem.",
            "1:The configuration cannot be used, or --test found a problem.",
            "3:--test found no problem, but could not try the script for every host."
        },
        description = {
            "Answer the fence requests of all mounts on this host by running a script, until SIGTERM.",
            "Every host whose mounts have a quorum slot needs it."
        },
        footer = {
            "",
            "The configuration file is a bash script that sets",
            "  SCOUTFS_FENCED_RUN          what to run for a request (needed)",
            "  SCOUTFS_FENCED_RUN_ARGS     its arguments, words or an array",
            "  SCOUTFS_FENCED_RUN_TIMEOUT  seconds until it is killed, default 30",
            "  SCOUTFS_FENCED_DELAY        seconds between two polls of the requests, default 0.2",
            "The script finds in its environment",
            "  SCOUTFS_FENCED_REQ_RID      the mount to fence",
            "  SCOUTFS_FENCED_REQ_IP       the host where it was last seen",
            "  SCOUTFS_FENCED_REQ_REASON   why, and SCOUTFS_FENCED_REQ_DIR, the directory of the request",
            "It exits with 0 if this mount can never write to the volume's devices again, else it was not fenced.",
            "A script that looks for mounts in /sys/fs/scoutfs but not in /run/scoutfs is refused.",
            "--test runs a script only if it has the line '" + SetupCheck.TEST_MARK + "'. It then gets only",
            "  SCOUTFS_FENCED_TEST_IP      the host to try, in a test; the script must change nothing",
            "SIGHUP makes it read the configuration again.",
            "",
            "Examples:",
            "  scoutfs fenced",
            "  scoutfs fenced --test",
            "  scoutfs fenced --test 10.0.0.2 10.0.0.3",
            "  scoutfs fenced --config ./fenced.conf",
            "  SCOUTFS_FENCED_CONFIG_FILE=/etc/fenced.conf scoutfs fenced"
        })
public final class FencedCommand extends CommandWithHelp implements Callable<Integer> {
    private static final String DEFAULT_CONFIG = "/etc/scoutfs/scoutfs-fenced.conf";
    private static final List<Path> DEFAULT_ROOTS = List.of(Path.of("/run/scoutfs"), Path.of("/sys/fs/scoutfs"));

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Read this configuration (default: SCOUTFS_FENCED_CONFIG_FILE or " + DEFAULT_CONFIG + ").")
    private @Nullable Path config;

    @Option(
            names = "--requests",
            paramLabel = "DIR",
            description = "Look for directories of mounts here (default: /run/scoutfs and /sys/fs/scoutfs). This may be"
                    + " given more than once.")
    private List<Path> roots = new ArrayList<>();

    @Option(names = "--test", description = "Try the configuration and the script without fencing, and exit.")
    private boolean test;

    @Parameters(
            paramLabel = "ADDRESS",
            arity = "0..*",
            description = "With --test, try these hosts (default: the other hosts of the volumes mounted here).")
    private List<String> addresses = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        FencedService.FencedLog log = new FencedService.FencedLog(out(), err());
        if (test) {
            List<String> hosts = addresses.stream().map(this::dotted).toList();
            return new FenceTrial(out(), log)
                    .run(configFile(), roots.isEmpty() ? List.of(MountFacts.RUN) : roots, hosts);
        }
        if (!addresses.isEmpty()) {
            throw mistake("an ADDRESS needs --test");
        }
        FencedService service;
        try {
            service = new FencedService(configFile(), roots.isEmpty() ? DEFAULT_ROOTS : roots, log);
        } catch (FencedConfig.Unusable e) {
            log.error(e.getMessage() + ", exiting");
            return Failures.FAILED;
        }
        for (String signal : List.of("TERM", "INT")) {
            Signals.on(signal, service::stop);
        }
        Signals.on("HUP", service::reload);
        service.run();
        return 0;
    }

    private String dotted(String address) {
        try {
            return InetAddr.parse(PastedText.strip(address), 0).dotted();
        } catch (IllegalArgumentException e) {
            throw mistake(PastedText.explained("'" + address + "' is no IPv4 address such as 10.0.0.2"));
        }
    }

    private Path configFile() {
        if (config != null) {
            return config;
        }
        String named = Objects.requireNonNullElse(ProcessText.environment("SCOUTFS_FENCED_CONFIG_FILE"), "");
        return NameText.path(named.isEmpty() ? DEFAULT_CONFIG : named);
    }
}
