package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Corruption;
import org.scoutfs.counter.ReferenceCounters;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.Vfs;

/** Counters that a mount lists count: tools show them, and scripts wait for them. */
@Tag("slow")
class CountersTest {
    /**
     * They count failures, shortages and damage. A healthy cluster has none; that they exist is all that is asked here.
     */
    private static final Set<String> RARE = Set.of("""
        alloc_freed_fill alloc_list_avail_lo alloc_list_freed_hi alloc_stale_list_block block_cache_alloc_failure
        block_cache_end_io_error block_cache_forget block_cache_isolate_removed block_cache_isolate_rotate
        block_cache_isolate_skip block_cache_remove_stale block_cache_scan_objects btree_compact_values
        btree_merge_alloc_low btree_merge_delta_null btree_merge_dirty_limit btree_stale_read client_farewell_error
        data_write_begin_enobufs_retry dir_backref_excessive_retries forest_bloom_stale item_cache_scan_objects
        item_read_pages_barrier item_read_pages_retry item_shrink_page item_shrink_page_dirty lock_lock_error
        lock_nonblock_eagain lock_shrink_request_failed log_merge_wait_timeout net_dropped_response
        net_recv_dropped_duplicate net_recv_error net_recv_invalid_message net_send_error net_unknown_request
        orphan_scan_error quorum_candidate_server_stopping quorum_fence_error quorum_read_invalid_block
        quorum_recv_error quorum_recv_invalid quorum_recv_resignation quorum_send_heartbeat_dropped quorum_server_shutdown srch_compact_error
        srch_read_stale srch_search_retry_empty trans_commit_dirty_meta_full trans_commit_meta_alloc_low
        wkic_scan_objects
        """.strip().split("\\s+"));

    private static final byte[] SRCH = Cluster.name("scoutfs.srch.x");
    private static final byte[] TOTL = Cluster.name("scoutfs.totl.x.1.2.3");

    private final Map<String, Long> sums = new TreeMap<>();
    private int made;

    @Test
    void everyListedCounterCounts() throws Exception {
        long seed = Seeds.next("CountersTest");
        try (Cluster cluster = new Cluster(seed, 3)) {
            String small = ",lock_idle_count=32,ino_alloc_per_lock=4,orphan_scan_delay_ms=1000";
            List<Cluster.Node> nodes = new ArrayList<>();
            for (int slot = 0; slot < 3; slot++) {
                nodes.add(cluster.member(slot, small));
            }
            nodes.add(cluster.client(small));
            cluster.mountAll(nodes);
            List<OpenFile> open = new ArrayList<>();
            for (int round = 0; round < 4; round++) {
                for (Cluster.Node node : nodes) {
                    cluster.run(() -> {
                        use(node.vfs());
                        open.add(unlinked(node.vfs()));
                    });
                    if (node.leads()) {
                        node.get().triggers().arm("srch_force_log_rotate");
                    }
                }
                cluster.mergeAll();
                cluster.run(() -> {
                    for (Cluster.Node node : nodes) {
                        node.vfs().release(open.removeFirst());
                    }
                });
            }
            Cluster.Node first = cluster.leader();
            Mount dead = first.get();
            first.crash();
            add(dead);
            cluster.advanceSeconds(50);
            List<Mount> leaving = new ArrayList<>();
            List<Callable<Boolean>> unmounts = new ArrayList<>();
            for (Cluster.Node node : nodes) {
                if (node.isMounted()) {
                    cluster.run(() -> use(node.vfs()));
                    leaving.add(node.get());
                    unmounts.add(() -> {
                        node.unmount();
                        return true;
                    });
                }
            }
            cluster.together(unmounts, 60);
            leaving.forEach(this::add);
        }
        Set<String> idle = new TreeSet<>(ReferenceCounters.ALL);
        idle.removeIf(name -> sums.getOrDefault(name, 0L) > 0);
        assertThat(idle).as("named because they cannot count").containsAll(ReferenceCounters.WITHOUT_MEANING.keySet());
        idle.removeAll(ReferenceCounters.WITHOUT_MEANING.keySet());
        idle.removeIf(CountersTest::isCorruption);
        assertThat(sums.keySet()).as("somebody counts them").containsAll(idle);
        idle.removeAll(RARE);
        assertThat(idle).isEmpty();
    }

    /** Made when one is found. */
    private static boolean isCorruption(String name) {
        return Arrays.stream(Corruption.values())
                .anyMatch(kind ->
                        kind.name().equals("SC_" + name.replace("corrupt_", "").toUpperCase(Locale.ROOT)));
    }

    private void add(Mount mount) {
        mount.counters().snapshot().forEach((name, count) -> sums.merge(name, count, Long::sum));
    }

    private void use(Vfs vfs) throws FsException {
        long dir = vfs.mkdir(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name("d" + made++), 0755)
                .ino();
        for (int i = 0; i < 60; i++) {
            long ino = Cluster.write(vfs, dir, "f" + i, new byte[20_000]);
            vfs.setxattr(Cluster.ROOT, ino, SRCH, new byte[0], 0, false);
            vfs.setxattr(Cluster.ROOT, ino, TOTL, Cluster.name("7"), 0, false);
            vfs.setxattr(Cluster.ROOT, ino, Cluster.name("user.large"), new byte[30_000], 0, false);
            vfs.getxattr(Cluster.ROOT, ino, SRCH);
        }
        OpenFile file = vfs.open(Cluster.ROOT, find(vfs, dir, "f1"), 2);
        // What the transaction has left then does not last for a whole step of the next one.
        vfs.fallocate(file, 0, 0, 400 << 20);
        vfs.fallocate(file, 0, 0, 6L << 30);
        vfs.unlink(Cluster.ROOT, dir, Cluster.name("f1"));
        vfs.rename(Cluster.ROOT, dir, Cluster.name("f2"), dir, Cluster.name("f3"), 0);
        vfs.release(file);
        vfs.fsync(dir);
        vfs.setattr(Cluster.ROOT, find(vfs, dir, "f4"), AttributeChanges.NONE.withSize(5));
        vfs.removexattr(Cluster.ROOT, find(vfs, dir, "f5"), TOTL);
        vfs.syncfs();
        vfs.statfs();
        vfs.archiveQueries().searchXattrs(Cluster.ROOT, SRCH, 0, -1, 100);
        vfs.archiveQueries().xattrTotals(Cluster.ROOT, 0, 0, 0, 100);
        vfs.archiveQueries().walkInodes(0, new SeqEntry(0, 0), new SeqEntry(-1, -1), 100);
        for (int i = 6; i < 60; i++) {
            vfs.unlink(Cluster.ROOT, dir, Cluster.name("f" + i));
        }
    }

    /** A file that has no name any more. */
    private OpenFile unlinked(Vfs vfs) throws FsException {
        byte[] name = Cluster.name("gone" + made++);
        OpenFile file = vfs.open(Cluster.ROOT, Cluster.write(vfs, Vfs.ROOT_INO, "gone" + (made - 1), new byte[9]), 2);
        vfs.unlink(Cluster.ROOT, Vfs.ROOT_INO, name);
        return file;
    }

    /** The number of a name, without keeping the lookup. */
    private static long find(Vfs vfs, long dir, String name) throws FsException {
        long ino = vfs.lookup(Cluster.ROOT, dir, Cluster.name(name)).ino();
        vfs.forget(ino, 1);
        return ino;
    }
}
