package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.FormerOwners;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * How a store compares with the volumes of this host. That takes longer than reading the store alone, so it is asked
 * less often.
 *
 * @param backlog null if the store's volume is not among them
 * @param formerOwners the volumes that have had the store, by fsid
 * @param losses the lost cartridges of a tape store; null while an agent runs, which reports them
 * @param details sentences on the store's history and its damaged copies; null unless they were asked for
 */
public record Comparison(
        @Nullable ArchiveBacklog backlog,
        Map<Long, FormerOwners.Finding> formerOwners,
        TapeProblems.@Nullable Losses losses,
        @Nullable List<String> details) {
    /**
     * Compares, and checks that this host sees the store and no copy of it.
     *
     * @param mountPoints by fsid
     */
    static Comparison of(ArchiveStore store, Map<Long, String> mountPoints, boolean detailed, Host host)
            throws FsException, IOException {
        ArchiveBacklog backlog = null;
        List<String> details = detailed ? damage(store) : null;
        String mountPoint = mountPoints.get(store.fsid());
        if (mountPoint != null) {
            try (Volume volume = new MountedVolume(mountPoint)) {
                new Stamps(volume, store, host).requireLatest();
                backlog = ArchiveBacklog.of(volume, store);
                String broken = details == null ? null : History.whyBroken(volume, store);
                if (details != null && broken != null) {
                    details.add("history: " + broken + "; the next agent begins a new one");
                }
            }
        }
        boolean unserved = store.layout().needsDrives() && !store.isLocked();
        return new Comparison(
                backlog,
                FormerOwners.of(store, mountPoints),
                unserved ? TapeProblems.Losses.read(store) : null,
                details);
    }

    private static List<String> damage(ArchiveStore store) throws IOException {
        List<String> texts = new ArrayList<>();
        for (long ino :
                store.damage().inos().stream().limit(AgentTroubles.MAX_NAMED).toList()) {
            DamageNotes.Note note = store.damage().get(ino);
            if (note != null) {
                texts.add("damaged: " + note.text());
            }
        }
        return texts;
    }
}
