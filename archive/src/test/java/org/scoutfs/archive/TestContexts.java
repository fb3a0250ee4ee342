package org.scoutfs.archive;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executor;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.Devices;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.RecallLane;
import org.scoutfs.archive.space.RecallQueue;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;

/** Makes what the parts of the archive need from what a test has. */
public final class TestContexts {
    /** Settings without stores that let files be released onto one copy. */
    public static final ArchiveSettings ONE_COPY = ArchiveSettings.NONE.with(Setting.MIN_COPIES, 1L);

    private static final Host SYSTEM = Host.system();

    private TestContexts() {}

    public static ArchiveContext of(Volume volume, List<ArchiveStore> stores, Host host, AgentLog log) {
        StoreSet set = StoreSet.of(stores, host);
        set.apply(ONE_COPY);
        return new ArchiveContext(volume, set, log);
    }

    /** Lets a volume release onto one copy, as it must if its stores share the temporary file system. */
    public static void acceptOneCopy(Volume volume, HostClock clock) throws FsException {
        ArchiveSettings.change(volume, clock, settings -> settings.with(Setting.MIN_COPIES, 1L));
    }

    /** As the other, with real threads. */
    public static ArchiveContext of(Volume volume, List<ArchiveStore> stores, HostClock clock, AgentLog log) {
        return of(volume, stores, host(clock), log);
    }

    /** Returns a host with some clock, real threads, and random numbers that repeat. */
    public static Host host(HostClock clock) {
        Random random = new Random(1);
        return (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(), new Class<?>[] {Host.class}, (_, method, _) -> switch (method.getName()) {
                    case "clock" -> clock;
                    case "random" -> (HostRandom) random::nextLong;
                    case "threads" -> SYSTEM.threads();
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Returns a queue with one place for requests, whose work runs on the thread of the caller. */
    public static RecallQueue queue(Staging staging) {
        return queue(staging, new SameThread());
    }

    public static RecallQueue queue(Staging staging, Executor threads) {
        return new RecallQueue(staging, threads, new RecallQueue.Capacity(1, 1), RecallLane.NONE);
    }

    /** Opens stores that a test holds. They stay usable when an agent closes them. */
    public static StoreOpener.Places places(List<ArchiveStore> stores) {
        return place -> stores.stream()
                .filter(store -> store.location().equals(place))
                .findFirst()
                .orElseThrow(() -> new IOException(place + " is not mounted"));
    }

    /** Returns the change that makes the agents follow a policy and a settle time. */
    public static ArchiveSettings.Change policy(ReleasePolicy policy, long settleSeconds) {
        return settings -> settings.with(Setting.RELEASE_AFTER, policy.afterSeconds())
                .with(Setting.HIGH_WATER, (long) policy.highPercent())
                .with(Setting.LOW_WATER, (long) policy.lowPercent())
                .with(Setting.KEEP, policy.keepYields() ? null : policy.keepSeconds())
                .with(Setting.SETTLE, settleSeconds);
    }

    /** Returns an opener that first adds those stores to the volume which it lacks, and changes its settings. */
    public static Agent.Opener withSettings(
            Agent.Opener opener, Host host, List<ArchiveStore> stores, ArchiveSettings.Change change) {
        return path -> {
            Volume volume = opener.open(path);
            ArchiveSettings.change(volume, host.clock(), settings -> {
                for (ArchiveStore store : stores) {
                    settings = settings.withKnown(
                            store.id(),
                            store.location(),
                            host.clock().wallTime().seconds());
                    // As 'store add' does for a store that was rebuilt in another place.
                    KnownStore known = Objects.requireNonNull(settings.store(store.id()));
                    settings = settings.with(known.withPlace(store.location()));
                }
                return change.apply(settings);
            });
            return volume;
        };
    }

    /** Returns an agent without drives, whose volume gets these stores and settings and releases onto one copy. */
    public static Agent agent(
            List<ArchiveStore> stores,
            ArchiveSettings.Change change,
            AgentOptions options,
            Host host,
            AgentLog log,
            Agent.Opener opener) {
        Agent.Opener prepared = withOneCopy(withSettings(opener, host, stores, change), host);
        return new Agent(places(stores), options, host, log, prepared, (_, _, _) -> Devices.NONE);
    }

    /** Returns an opener that lets the volume release onto one copy, unless a test has set another number. */
    public static Agent.Opener withOneCopy(Agent.Opener opener, Host host) {
        return new Agent.Opener() {
            @Override
            public Volume open(String path) throws FsException {
                Volume volume = opener.open(path);
                if (!ArchiveSettings.read(volume).values().containsKey(Setting.MIN_COPIES)) {
                    acceptOneCopy(volume, host.clock());
                }
                return volume;
            }

            @Override
            public void check(Volume volume, List<ArchiveStore> targets) throws FsException {
                opener.check(volume, targets);
            }
        };
    }
}
