package org.scoutfs.app.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * The steps of {@code --mounts}: the leader is killed while all mounts are used. The steps say how long each other
 * mount was without service, and check that nothing is missing that was synced.
 */
final class FailoverSteps {
    /** The killed leader stays dead, as if its host had failed. */
    static final String MOUNT_OPTIONS = ",quorum_heartbeat_timeout_ms=2000,norestart";

    private final Tour tour;

    FailoverSteps(Tour tour) {
        this.tour = tour;
    }

    void play() throws IOException, FsException, InterruptedException {
        List<ServiceProbe> probes = tour.mounts.stream()
                .map(mount -> new ServiceProbe(mount, tour.host.clock()))
                .toList();
        DemoMount victim;
        try {
            awaitService(probes);
            victim = leader();
            tour.say("kill -9  %s, the leader, while every mount writes and syncs small files", victim.name());
            victim.kill();
            List<ServiceProbe> survivors =
                    probes.stream().filter(probe -> probe.mount != victim).toList();
            awaitService(survivors);
            for (ServiceProbe probe : survivors) {
                tour.say("service  %s was without for %.2f s", probe.mount.name(), probe.longestSeconds());
            }
        } catch (FsException | InterruptedException e) {
            // A request that is never answered ends only with its daemon.
            for (DemoMount mount : tour.mounts) {
                mount.kill();
            }
            throw e;
        } finally {
            for (ServiceProbe probe : probes) {
                probe.stop();
            }
        }
        long start = tour.now();
        victim.detach();
        victim.mount();
        tour.say("mount    %s again in %.2f s", victim.name(), tour.seconds(start));
        List<String> synced =
                probes.stream().flatMap(probe -> probe.synced.stream()).toList();
        for (DemoMount mount : tour.mounts) {
            for (String name : synced) {
                if (!Files.readString(mount.directory().resolve(name)).equals(name)) {
                    throw tour.failure("the synced file " + name + " is wrong on " + mount.name());
                }
            }
        }
        tour.say("verify   all %d files that were synced are there on each mount", synced.size());
    }

    /** Waits until each probe has made a file that it began after this call. */
    private void awaitService(List<ServiceProbe> probes) throws IOException, FsException, InterruptedException {
        long since = tour.now();
        for (ServiceProbe probe : probes) {
            String name = probe.mount.name();
            tour.await(
                    "service on " + name,
                    () -> probe.servedSince(since) || !probe.failure().isEmpty());
            if (!probe.failure().isEmpty()) {
                throw tour.failure(name + " has failed: " + probe.failure());
            }
        }
    }

    private DemoMount leader() throws FsException, InterruptedException {
        List<String> leading = MountFacts.all(MountFacts.RUN).stream()
                .filter(MountFacts::isLeader)
                .map(facts -> facts.get("mountpoint"))
                .toList();
        return tour.mounts.stream()
                .filter(mount -> leading.contains(NameText.of(mount.directory())))
                .findFirst()
                .orElseThrow(() -> tour.failure("no mount leads"));
    }
}
