package org.scoutfs.app.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.libc.NameText;

/**
 * Says who leads: one line that is rewritten on a terminal, else a new line for each change. A thread of its own looks.
 */
final class LeaderView implements AutoCloseable {
    private static final long PAUSE_NANOS = 100_000_000;

    private final Demo demo;
    private final List<DemoMount> mounts;
    private final long startNanos;
    private final Thread thread;
    private volatile boolean ending;
    private volatile @Nullable DemoMount leader;

    LeaderView(Demo demo, List<DemoMount> mounts) {
        this.demo = demo;
        this.mounts = mounts;
        this.startNanos = demo.clock.nanoTime();
        this.thread = Thread.ofVirtual().name("scoutfs-demo-view").start(this::run);
    }

    private void run() {
        String shown = "";
        try {
            while (!ending) {
                String now = describe();
                if (demo.terminal || !now.equals(shown)) {
                    demo.show(String.format(Locale.ROOT, "  %6.2f s  %s", demo.seconds(startNanos), now));
                }
                shown = now;
                demo.clock.sleep(PAUSE_NANOS);
            }
        } catch (InterruptedException e) {
            // closed
            Thread.currentThread().interrupt();
        }
    }

    private String describe() throws InterruptedException {
        List<MountFacts> found = MountFacts.all(MountFacts.RUN);
        DemoMount leads = null;
        String term = "   no leader";
        List<String> words = new ArrayList<>();
        for (DemoMount mount : mounts) {
            MountFacts said = found.stream()
                    .filter(each -> each.get("mountpoint").equals(NameText.of(mount.directory())) && mount.isAlive())
                    .findFirst()
                    .orElse(null);
            String role = "down";
            if (said != null && said.isLeader()) {
                leads = mount;
                term = "   term " + Objects.requireNonNullElse(said.quorum("term", 1), "?");
                role = "LEADER";
            } else if (said != null) {
                role = Objects.requireNonNullElse(said.quorum("role", 2), "client")
                        .replaceAll("[()]", "");
            }
            words.add(mount.name() + " " + role);
        }
        leader = leads == null ? leader : leads;
        return String.join("   ", words) + term;
    }

    /** Who led last; null: nobody so far. */
    @Nullable
    DemoMount leader() {
        return leader;
    }

    @Override
    public void close() {
        ending = true;
        thread.interrupt();
        Uninterruptibly.await(thread::join);
        demo.say("");
    }
}
