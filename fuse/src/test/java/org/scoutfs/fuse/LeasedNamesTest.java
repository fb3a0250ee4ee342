package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.error.FsException;

/** Names run out by themselves, and what another mount changes is seen at once all the same. */
@Timeout(value = 60, unit = SECONDS)
@Tag("slow")
class LeasedNamesTest {
    private static final int NAMES = 16;

    private Mounted m;
    private Client c;
    private Client other;
    private long dir;
    private long file;

    @BeforeEach
    void mount() throws Exception {
        m = new Mounted(FuseOptions.of("memory").withCacheMode(CacheMode.LEASED).withCalm(0));
        c = m.client();
        other = m.client();
        m.vfs.newGroup();
        assertThat(c.number("mkdir", m.path("d"), "0755")).isZero();
        m.vfs.newGroup();
        assertThat(c.number("put", m.path("d/f"), "old")).isEqualTo(3);
        dir = ino("d");
        file = ino("d/f");
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            assertThat(m.count("fuse_unexpected_failures")).isZero();
        } finally {
            m.close();
        }
    }

    @Test
    void namesInUseCostFewRequests() {
        long before = m.count("fuse_op_lookup");
        int looks = 20_000;
        assertThat(c.number("stats", m.path("d/f"), looks)).isEqualTo(looks);
        assertThat(m.count("fuse_op_lookup") - before).isLessThan(looks / 10);
    }

    /**
     * As {@code ls -l}, {@code find} and {@code git status} ask for them. The names are new to the kernel each time; a
     * busy machine may need several.
     */
    @Test
    void aListingBringsWhatTheNextStatsAskFor() {
        int[] round = new int[1];
        await().until(() -> {
            round[0]++;
            for (int i = 0; i < NAMES; i++) {
                m.vfs.remoteFile(dir, round[0] + "-" + i);
            }
            assertThat(c.call("list", m.path("d"))).contains(" " + round[0] + "-0");
            long before = m.count("fuse_op_lookup") + m.count("fuse_op_getattr");
            for (int i = 0; i < NAMES; i++) {
                assertThat(c.call("stat", m.path("d/" + round[0] + "-" + i))).contains(" ");
            }
            return m.count("fuse_op_lookup") + m.count("fuse_op_getattr") - before < NAMES / 2;
        });
    }

    @Test
    void namesOfAListingAreGoneWhenAnotherMountHasRemovedThem() throws Exception {
        node(dir).add(bytes("g"), node(file));
        assertThat(c.call("list", m.path("d"))).contains(" g");
        revoke(dir, () -> node(dir).remove(bytes("g")));
        assertThat(c.number("stat", m.path("d/g"))).isEqualTo(-2);
        assertThat(m.count("fuse_name_lease_waits")).isPositive();
    }

    @Test
    void remoteNamesAreSeenAtOnce() throws Exception {
        assertThat(c.number("stat", m.path("d/g"))).isEqualTo(-2);
        assertThat(c.call("stat", m.path("d/f"))).startsWith(file + " ");
        revoke(dir, () -> {
            node(dir).add(bytes("g"), node(file));
            node(dir).remove(bytes("f"));
        });
        assertThat(c.number("stat", m.path("d/f"))).isEqualTo(-2);
        assertThat(c.call("get", m.path("d/g"))).isEqualTo("'old'");
        assertThat(m.count("fuse_name_lease_waits")).isPositive();
    }

    @Test
    void aNameThatWasMovedHereRunsOutToo() throws Exception {
        m.vfs.newGroup();
        assertThat(c.number("mkdir", m.path("e"), "0755")).isZero();
        long target = ino("e");
        assertThat(c.call("stat", m.path("d/f"))).startsWith(file + " ");
        assertThat(c.number("rename", m.path("d/f"), m.path("e/f"), 0)).isZero();
        revoke(target, () -> node(target).remove(bytes("f")));
        assertThat(c.number("stat", m.path("e/f"))).isEqualTo(-2);
    }

    @Test
    void namesThatAreChangedBesideTheKernelAreSeen() throws Exception {
        assertThat(c.number("stat", m.path("d/g"))).isEqualTo(-2);
        node(dir).add(bytes("g"), node(file));
        m.vfs.changed(dir, true);
        assertThat(c.call("stat", m.path("d/g"))).startsWith(file + " ");
    }

    /** Its caller has the answer that the name is right, but does not get to run; later it would count from then. */
    @Test
    void aLateCallerIsWaitedFor() throws Exception {
        assertThat(c.number("open", m.path("d/f"), 0)).isPositive();
        revoke(dir, () -> {});
        Gates.Gate slow = m.vfs.gates.close("lookup", dir);
        Client late = m.client();
        assertThat(late.number("last")).isZero();
        CompletableFuture<String> renewal = late.later("stat", m.path("d/f"));
        await().until(() -> slow.waiting() == 1);
        assertThat(other.number("occupy", 400)).isZero();
        slow.open();
        await().pollInterval(Duration.ofMillis(1)).until(() -> m.mount.waits().size() == 0);
        revoke(dir, () -> node(dir).remove(bytes("f")));
        assertThat(renewal.get(10, SECONDS)).startsWith(file + " ");
        assertThat(c.number("stat", m.path("d/f"))).isEqualTo(-2);
    }

    /** The same with a listing, whose names the caller puts down one by one. */
    @Test
    void aLateCallerOfAListingIsWaitedFor() throws Exception {
        m.vfs.remoteFile(dir, "g");
        Gates.Gate slow = m.vfs.gates.close("readdir", dir);
        Client late = m.client();
        assertThat(late.number("last")).isZero();
        CompletableFuture<String> listing = late.later("list", m.path("d"));
        await().until(() -> slow.waiting() == 1);
        assertThat(other.number("occupy", 400)).isZero();
        slow.open();
        await().pollInterval(Duration.ofMillis(1)).until(() -> m.mount.waits().size() == 0);
        revoke(dir, () -> node(dir).remove(bytes("g")));
        assertThat(listing.get(10, SECONDS)).contains(" g");
        assertThat(c.number("stat", m.path("d/g"))).isEqualTo(-2);
    }

    private interface Change {
        void run() throws FsException;
    }

    private void revoke(long ino, Change change) throws Exception {
        MemoryVfs.Revocation revocation = m.vfs.revoke(ino);
        revocation.drain();
        revocation.tellOwner(false);
        change.run();
        revocation.finish();
    }

    private long ino(String name) {
        return Long.parseLong(c.call("stat", m.path(name)).split(" ", -1)[0]);
    }

    private MemoryNode node(long ino) throws FsException {
        return m.vfs.node(ino);
    }

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }
}
