package org.scoutfs.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.ClientTarget;
import org.scoutfs.client.ReportsTarget;
import org.scoutfs.filelock.MountNoticesTarget;
import org.scoutfs.net.FramesTarget;
import org.scoutfs.quorum.ElectionTarget;
import org.scoutfs.server.LeaderNoticesTarget;
import org.scoutfs.server.LeaderTarget;

/** All targets. Also the class that Jazzer calls, in a JVM of its own. */
@SuppressWarnings("ImmutableEnumChecker") // targets have no state
public enum FuzzTargets {
    PAYLOADS(new PayloadsTarget(), 60_000),
    FRAMES(new FramesTarget(), 5_000),
    REPORTS(new ReportsTarget(), 20_000),
    LEADER(new LeaderTarget(), 400),
    CLIENT(new ClientTarget(), 1_000),
    LEADER_NOTICES(new LeaderNoticesTarget(), 10_000),
    MOUNT_NOTICES(new MountNoticesTarget(), 5_000),
    ELECTION(new ElectionTarget(), 1_000);

    /** Kept, or the logger would forget its level. */
    private static final Logger LOG = Logger.getLogger("org.scoutfs");

    private static @Nullable FuzzTargets fuzzed;

    final FuzzTarget target;

    /** Inputs in the slow tier: some seconds' worth. */
    final int runs;

    FuzzTargets(FuzzTarget target, int runs) {
        this.target = target;
        this.runs = runs;
    }

    /** Inputs that once found a mistake. */
    List<byte[]> findings() throws IOException {
        try (InputStream in = FuzzTargets.class.getResourceAsStream("findings.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name() + " "))
                    .map(line -> HexFormat.of().parseHex(line, name().length() + 1, line.length()))
                    .toList();
        }
    }

    public static void fuzzerInitialize(String[] arguments) {
        LOG.setLevel(Level.OFF);
        fuzzed = valueOf(arguments[0]);
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        fuzzed.target.run(input);
    }
}
