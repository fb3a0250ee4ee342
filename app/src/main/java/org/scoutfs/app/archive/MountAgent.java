package org.scoutfs.app.archive;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.quota.QuotaThread;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeWork;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** Puts the agent for a mount of this host together. */
final class MountAgent implements Agent.Opener {
    private final @Nullable QuotaThread quotas;

    private MountAgent(@Nullable QuotaThread quotas) {
        this.quotas = quotas;
    }

    /** @param quotas null for the agent of another command, which fails at once if it has no store */
    static Agent create(AgentOptions options, Host host, AgentLog log, @Nullable QuotaThread quotas) {
        S3Options buckets = new S3Options();
        buckets.forMount(ArchiveTarget.mountPoint(options.path()));
        return new Agent(
                place -> Storages.openStore(place, buckets, host),
                options,
                host,
                log,
                new MountAgent(quotas),
                TapeWork.of(TapeAccess.ofHost()));
    }

    @Override
    public Volume open(String path) throws FsException {
        return MountedVolume.supported(path);
    }

    @Override
    public void check(Volume volume, List<ArchiveStore> targets) throws FsException {
        for (ArchiveStore store : targets) {
            for (Path directory : store.directories()) {
                ArchiveTarget.requireOutside(volume, directory);
            }
        }
    }

    /** The service may be enabled before the first store is added, and quotas must hold while the stores are away. */
    @Override
    public boolean waitsForStores(Volume volume) throws FsException {
        return quotas != null
                && (quotas.isNeeded(volume)
                        || ArchiveSettings.read(volume).stores().isEmpty());
    }
}
