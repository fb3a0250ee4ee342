package org.scoutfs.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.scoutfs.client.ClientTarget;
import org.scoutfs.client.ReportsTarget;
import org.scoutfs.filelock.LockListTarget;
import org.scoutfs.filelock.MountNoticesTarget;
import org.scoutfs.host.secure.AdmissionTarget;
import org.scoutfs.host.secure.EnvelopeTarget;
import org.scoutfs.net.FramesTarget;
import org.scoutfs.quorum.ElectionTarget;
import org.scoutfs.server.LeaderNoticesTarget;
import org.scoutfs.server.LeaderTarget;

/** All targets. Also the class that Jazzer calls, in a JVM of its own. */
@SuppressWarnings("ImmutableEnumChecker") // targets have no state
public enum FuzzTargets {
    PAYLOADS(new PayloadsTarget(), Group.PARTS),
    DATAGRAMS(new DatagramsTarget(), Group.PARTS),
    FRAMES(new FramesTarget(), Group.PARTS),
    REPORTS(new ReportsTarget(), Group.PARTS),
    LOCK_LIST(new LockListTarget(), Group.PARTS),
    LEADER_NOTICES(new LeaderNoticesTarget(), Group.PARTS),
    MOUNT_NOTICES(new MountNoticesTarget(), Group.PARTS),
    ENVELOPE(new EnvelopeTarget(), Group.PARTS),
    ADMISSION(new AdmissionTarget(), Group.HOSTS),
    LEADER(new LeaderTarget(), Group.HOSTS),
    CLIENT(new ClientTarget(), Group.HOSTS),
    ELECTION(new ElectionTarget(), Group.HOSTS);

    /** Targets of similar speed share a JVM: Jazzer takes seconds to start. */
    enum Group {
        /** Less than a millisecond for an input. */
        PARTS(20_000),
        HOSTS(1_000);

        /** Inputs in the slow tier. */
        final int runs;

        Group(int runs) {
            this.runs = runs;
        }
    }

    /** Kept, or the logger would forget its level. */
    private static final Logger LOG = Logger.getLogger("org.scoutfs");

    private static List<FuzzTargets> fuzzed = List.of();

    final FuzzTarget target;
    final Group group;

    FuzzTargets(FuzzTarget target, Group group) {
        this.target = target;
        this.group = group;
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
        fuzzed = Stream.of(arguments).map(FuzzTargets::valueOf).toList();
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (input.length > 0) {
            chosen(fuzzed, input).target.run(Arrays.copyOfRange(input, 1, input.length));
        }
    }

    /** The first byte of the fuzzer's input chooses the target, which gets the rest. */
    static FuzzTargets chosen(List<FuzzTargets> targets, byte[] input) {
        return targets.get((input[0] & 0xff) % targets.size());
    }
}
