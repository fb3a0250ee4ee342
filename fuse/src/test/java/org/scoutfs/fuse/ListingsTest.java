package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.format.Timespec;

/**
 * Listings that the kernel keeps: they follow every change, also where a program lists anew what it has open since
 * before it.
 */
@Timeout(value = 60, unit = SECONDS)
@ParameterizedClass
@EnumSource(
        value = Transport.class,
        names = {"DEVICE", "IO_URING"})
@Tag("slow")
class ListingsTest {
    private static final int MILLIS = Integer.getInteger("scoutfs.stress.millis", 3000);
    private static final long SEED = Long.getLong("scoutfs.seed", System.nanoTime());
    private static final int STABLE = 300;

    @Parameter
    Transport transport;

    private Mounted m;
    private Client c;
    private Client other;
    private long dir;
    private long open;

    @BeforeEach
    void mount() throws Exception {
        mount(300);
    }

    private void mount(int nameMs) throws Exception {
        m = new Mounted(
                FuseOptions.of("memory").withTransport(transport).withCalm(0).withNames(nameMs));
        c = m.client();
        other = m.client();
        m.vfs.newGroup();
        assertThat(c.number("mkdir", m.path("d"), "0755")).isZero();
        dir = Long.parseLong(c.call("stat", m.path("d")).split(" ", -1)[0]);
        m.vfs.newGroup();
        assertThat(c.number("put", m.path("d/f"), "x")).isEqualTo(1);
        open = other.number("open", m.path("d"), 0);
        expect("3 . .. f");
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            assertThat(m.count("fuse_unexpected_failures")).isZero();
        } finally {
            m.close();
        }
    }

    /** By a path, by an open descriptor, and both again from what was kept. */
    private void expect(String names) {
        for (int i = 0; i < 2; i++) {
            assertThat(c.call("list", m.path("d"))).isEqualTo(names);
            assertThat(other.call("relist", open)).isEqualTo(names);
        }
    }

    @Test
    void keptListingsAreNotAskedFor() throws Exception {
        m.close();
        mount(60_000);
        long asked = m.count("fuse_op_readdir") + m.count("fuse_op_readdirplus");
        for (int i = 0; i < 10; i++) {
            expect("3 . .. f");
        }
        assertThat(m.count("fuse_op_readdir") + m.count("fuse_op_readdirplus")).isEqualTo(asked);
    }

    @Test
    void ownChangesAreSeen() {
        assertThat(c.number("put", m.path("d/g"), "x")).isEqualTo(1);
        expect("4 . .. f g");
        assertThat(other.number("rename", m.path("d/f"), m.path("d/e"), 0)).isZero();
        expect("4 . .. e g");
        assertThat(other.number("unlink", m.path("d/g"))).isZero();
        expect("3 . .. e");
    }

    @Test
    void changesOfAnotherMountAreSeen() throws Exception {
        revoke(() -> m.vfs.remoteFile(dir, "g"));
        expect("4 . .. f g");
        revoke(() -> m.vfs.remoteUnlink(dir, "g"));
        expect("3 . .. f");
    }

    @Test
    void changesBesideTheKernelAreSeen() throws Exception {
        unseen(() -> m.vfs.remoteFile(dir, "g"));
        m.vfs.changed(dir, true);
        expect("4 . .. f g");
    }

    /** The lock still holds then, and the kernel keeps what it is given whatever we think of it. */
    @Test
    void whatIsListedWhileTheLockGoesIsNotKept() throws Exception {
        revoke(() -> {});
        MemoryVfs.Revocation revocation = m.vfs.revoke(dir);
        revocation.drain();
        CompletableFuture<String> listing = other.later("relist", open);
        await().until(() -> m.vfs.locks.waiters() == 1);
        revocation.tellOwner(false);
        // At least the first part of it was listed then.
        await().until(() -> listing.isDone() || m.vfs.locks.waiters() == 1);
        revocation.lower();
        unseen(() -> m.vfs.remoteFile(dir, "g"));
        revocation.finish();
        assertThat(listing.get(5, SECONDS)).isIn("3 . .. f", "4 . .. f g");
        expect("4 . .. f g");
    }

    /** The kernel does not know then that two of its directories are one. */
    @Test
    void aMovedDirectoryIsListedAsItIsByWhoeverHasItOpen() throws Exception {
        assertThat(c.number("mkdir", m.path("e"), "0755")).isZero();
        MemoryNode moved = m.vfs.node(dir);
        MemoryNode target =
                m.vfs.node(Long.parseLong(c.call("stat", m.path("e")).split(" ", -1)[0]));
        MemoryVfs.Revocation revocation = m.vfs.revoke(1);
        revocation.drain();
        revocation.tellOwner(false);
        m.vfs.node(1).remove("d".getBytes(StandardCharsets.US_ASCII));
        target.add("d".getBytes(StandardCharsets.US_ASCII), moved);
        moved.parent = target.ino;
        revocation.finish();
        assertThat(c.number("open", m.path("e/d"), 0)).isPositive();
        assertThat(m.count("fuse_moved_directories")).isEqualTo(1);
        assertThat(other.call("relist", open)).isEqualTo("3 . .. f");
        assertThat(c.number("put", m.path("e/d/g"), "x")).isEqualTo(1);
        assertThat(other.call("relist", open)).isEqualTo("4 . .. f g");
        assertThat(c.number("rename", m.path("e/d/f"), m.path("e/d/h"), 0)).isZero();
        assertThat(other.call("relist", open)).isEqualTo("4 . .. g h");
        assertThat(c.number("unlink", m.path("e/d/g"))).isZero();
        assertThat(other.call("relist", open)).isEqualTo("3 . .. h");
    }

    /** One listing with attributes costs less than a stat of each file does. */
    @Test
    void whatHasLostItsAttributesIsListedWithThem() throws Exception {
        m.close();
        mount(60_000);
        assertThat(c.number("make", m.path("d/n"), 100)).isEqualTo(100);
        c.call("list", m.path("d"));
        c.call("list", m.path("d"));
        long asked = m.count("fuse_op_readdirplus");
        c.call("list", m.path("d"));
        assertThat(m.count("fuse_op_readdirplus")).isEqualTo(asked);
        for (int i = 0; i < 100; i++) {
            assertThat(c.call("get", m.path("d/n" + i))).isEqualTo("'x'");
        }
        c.call("list", m.path("d"));
        assertThat(m.count("fuse_op_readdirplus")).isEqualTo(asked + 1);
        c.call("list", m.path("d"));
        assertThat(m.count("fuse_op_readdirplus")).isEqualTo(asked + 1);
    }

    @Test
    void randomChangesBesideListingsAreSeenAtOnce() throws Exception {
        System.out.println("replay with -Dscoutfs.seed=" + SEED);
        Random random = new Random(SEED);
        assertThat(c.number("make", m.path("d/s"), STABLE)).isEqualTo(STABLE);
        assertThat(c.number("unlink", m.path("d/f"))).isZero();
        List<CompletableFuture<String>> listers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            listers.add(m.client().later("lists", m.path("d"), MILLIS, STABLE));
        }
        TreeSet<String> names = new TreeSet<>();
        int changes = 0;
        long longest = 0;
        while (listers.stream().anyMatch(l -> !l.isDone())) {
            // They come first in a listing of which only the first forty are told.
            String name = "a" + random.nextInt(20);
            boolean there = names.contains(name);
            if (random.nextInt(3) == 0) {
                assertThat(c.number(there ? "unlink" : "mknod", m.path("d/" + name), "0100644", 0, 0))
                        .isZero();
            } else {
                long start = System.nanoTime();
                revoke(() -> {
                    if (there) {
                        m.vfs.remoteUnlink(dir, name);
                    } else {
                        m.vfs.remoteFile(dir, name);
                    }
                });
                longest = Math.max(longest, System.nanoTime() - start);
            }
            if (!there || !names.remove(name)) {
                names.add(name);
            }
            changes++;
            String wanted = names.size() + STABLE + 2 + " . .. " + String.join(" ", names)
                    + (names.isEmpty() ? "" : " ") + "s0 ";
            for (int looks = random.nextInt(3); looks >= 0; looks--) {
                boolean byPath = random.nextBoolean();
                assertThat(byPath ? c.call("list", m.path("d")) : other.call("relist", open))
                        .as("%s after change %d, of %s", byPath ? "path" : "descriptor", changes, name)
                        .startsWith(wanted);
            }
        }
        System.out.printf(
                "%d changes, longest %d us; %d of %d listings asked for, %d dropped%n",
                changes,
                longest / 1000,
                m.count("fuse_op_readdirplus"),
                m.count("fuse_op_opendir"),
                m.count("fuse_notify_listings"));
        for (CompletableFuture<String> lister : listers) {
            assertThat(lister.join()).isEqualTo("0");
        }
        assertThat(changes).isPositive();
    }

    private interface Change {
        void run() throws Exception;
    }

    /**
     * The directory's time is set back after it, as programs do that copy trees: the kernel cannot tell by it that its
     * listing is old.
     */
    private void unseen(Change change) throws Exception {
        MemoryNode node = m.vfs.node(dir);
        Timespec before = node.mtime;
        change.run();
        node.mtime = before;
    }

    private void revoke(Change change) throws Exception {
        MemoryVfs.Revocation revocation = m.vfs.revoke(dir);
        revocation.drain();
        revocation.tellOwner(false);
        revocation.drain();
        revocation.lower();
        unseen(change);
        revocation.finish();
    }
}
