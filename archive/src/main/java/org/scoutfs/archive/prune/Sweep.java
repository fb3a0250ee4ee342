package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Listing;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Decides for each object with file contents whether it stays, in the order of the objects' names. Not thread-safe. */
public final class Sweep implements AutoCloseable {
    private static final Pattern PACK =
            Pattern.compile(PackWriter.PREFIX + "\\p{XDigit}+/\\p{XDigit}+-[\\p{XDigit}.]+");
    private static final String PROBE = LargeName.PREFIX + "probe";

    /** The most memory for the indexes of the packs that are requested together. */
    private static final long TOGETHER_BYTES = 8 << 20;

    /** Even the index of a small pack counts as this large, since its request takes memory too. */
    private static final long MIN_INDEX_BYTES = 8 << 10;

    private final ArchiveStore store;
    private final Survey survey;
    private final Inventory.Cursor named;
    private final FileNeeds files;
    private final NextState next;

    private final Deletions deletions;
    private final PackShrinker shrinker;
    private final FullStore full;
    private final Report report;

    /** The packs that are examined next. */
    private final List<ObjectStorage.Info> packs = new ArrayList<>();

    /** About the most that the indexes of these packs take. */
    private long indexBytes;

    /** The number of copies that stay only because the agent's next state may need them. */
    private long waiting;

    /** The number of copies that stay only because a state needs such contents, and no list says where they are. */
    private long unresolved;

    /** @param alone whether no other prune can run, so that packs may be shrunk */
    Sweep(PruneContext run, Survey survey, NextState next, Deletions deletions, boolean alone) throws IOException {
        this.store = run.store();
        this.report = run.report();
        this.survey = survey;
        this.named = survey.inventory().cursor();
        this.next = next;
        this.deletions = deletions;
        this.files = new FileNeeds(run, survey, next.base());
        this.shrinker = new PackShrinker(
                store, deletions, report, run.now(), run.options().dryRun(), alone);
        this.full = new FullStore(run, files, deletions);
    }

    /**
     * Deletes the objects that nothing needs, and shrinks packs.
     *
     * @param cutOff a Unix time; objects that were modified later stay
     */
    void run(long cutOff) throws FsException, IOException {
        Listing.Names moved = survey.lists().names();

        survey.contents().forEach(object -> {
            boolean old = object.modifiedSeconds() <= cutOff;
            LargeName name = LargeName.parse(object.name());
            if (name != null && old) {
                sweepOwnObject(object, name);
            } else if (name != null) {
                report.kept(1);
            } else if (old && PACK.matcher(object.name()).matches()) {
                packs.add(object);
                indexBytes += Math.clamp(object.bytes(), MIN_INDEX_BYTES, PackIndex.READ_BYTES);
                if (indexBytes >= TOGETHER_BYTES) {
                    sweepPacks(moved);
                }
            } else if (old && object.name().equals(PROBE)) {
                deletions.addUncounted(object);
            }
        });
        // No other contents sort after the packs.
        sweepPacks(moved);
        deletions.flush();
        shrinker.shrinkQueued();
        full.reportGivenUp();
        if (unresolved > 0) {
            report.line("kept " + Counted.of(unresolved, "object")
                    + " that earlier states may need, since no list says where their copies are;"
                    + " 'scoutfs archive verify --all --repair' rebuilds the lists");
        }
        reportWaiting();
    }

    private void sweepOwnObject(ObjectStorage.Info object, LargeName name) throws FsException, IOException {
        long waitingBefore = waiting;
        boolean needed =
                named.needsObject(object.name()) || isNeeded(new Copy(name.ino(), name.version(), object, null));
        if (!needed && survey.inventory().isUnresolved(name.ino(), name.version())) {
            unresolved++;
            report.kept(1);
            return;
        }
        if (!needed || full.givesUp(object, List.of(name.ino()))) {
            waiting = waitingBefore;
            deletions.add(object, 1);
        } else {
            report.kept(1);
        }
    }

    /**
     * Returns whether a state or a file needs a copy. This is for other {@link Sweeper}s, which must ask in the order
     * of {@link Inventory#BY_LOCATION}.
     */
    public boolean needs(CopyLocation.Part location, Copy copy) throws FsException, IOException {
        return named.needsPart(location) || isNeeded(copy);
    }

    /**
     * Throws if prune's decisions about which copies to remove are no longer valid, for example because an agent has
     * started.
     */
    public void checkDecisionsValid() throws FsException, IOException {
        deletions.check();
    }

    public void reportWaiting() {
        if (waiting > 0) {
            report.line("kept " + Counted.of(waiting, "object") + " that the running agent's next state of the catalog"
                    + " may need; prune again after that state, or while no agent runs");
        }
    }

    private boolean isNeeded(Copy copy) throws FsException, IOException {
        // Checked first, because opening a FIFO would block.
        if (next.isNotRegularFile(copy.ino())) {
            return false;
        }
        FileNeeds.Verdict verdict = files.decide(copy);
        if (verdict == FileNeeds.Verdict.OBSOLETE && next.mayName(copy)) {
            waiting++;
            return true;
        }
        return verdict == FileNeeds.Verdict.NEEDED;
    }

    private void sweepPacks(Listing.Names moved) throws FsException, IOException {
        try (OrderedRequests<ObjectStorage.Info, List<CopyLocation>> indexes = new OrderedRequests<>(
                store.storage().requestLink(), packs, pack -> PackIndex.read(store.storage(), pack))) {
            for (int i = 0; i < packs.size(); i++) {
                ObjectStorage.Info pack = packs.get(i);
                List<CopyLocation> index = take(indexes, i, pack);
                if (index != null) {
                    sweepPack(pack, index, moved.contains(MovedObjects.PREFIX + pack.name()));
                }
            }
        }
        packs.clear();
        indexBytes = 0;
    }

    private void sweepPack(ObjectStorage.Info pack, List<CopyLocation> index, boolean hasMoved)
            throws FsException, IOException {
        long waitingBefore = waiting;
        List<CopyLocation> needed = new ArrayList<>();
        for (CopyLocation location : index) {
            ObjectName name = location.name();
            if (named.needsPart(Objects.requireNonNull(location.in()))
                    || isNeeded(new Copy(name.ino(), name.version(), pack, location))) {
                needed.add(location);
            } else if (survey.inventory().isUnresolved(name.ino(), name.version())) {
                unresolved++;
                needed.add(location);
            }
        }
        if (needed.isEmpty() || givesUp(pack, needed)) {
            waiting = waitingBefore;
            deletions.add(pack, index.size());
            return;
        }
        report.kept(needed.size());
        if (!pack.cold()) {
            shrinker.offer(new PackShrinker.Pack(pack, needed, index.size(), PackShrinker.bytes(index)), hasMoved);
        }
    }

    /**
     * Returns whether this pack is deleted to make room in a full store, although a state may need it. Never if some of
     * its contents cannot be traced from their recorded location, because their readers would not find the note about
     * the deletion.
     */
    private boolean givesUp(ObjectStorage.Info pack, List<CopyLocation> needed) throws FsException, IOException {
        for (CopyLocation location : needed) {
            if (survey.inventory()
                    .isUnresolved(location.name().ino(), location.name().version())) {
                return false;
            }
        }
        return full.givesUp(
                pack, needed.stream().map(location -> location.name().ino()).toList());
    }

    /** Returns the index of a pack. If it cannot be read, keeps or deletes the pack as a whole and returns null. */
    private @Nullable List<CopyLocation> take(
            OrderedRequests<ObjectStorage.Info, List<CopyLocation>> indexes, int number, ObjectStorage.Info pack)
            throws FsException, IOException {
        try {
            return indexes.get(number);
        } catch (ColdObjectException | DamagedObjectException e) {
            sweepUnindexedPack(pack, e);
        } catch (IOException e) {
            store.checkPresent();
            report.kept(1);
            report.problem(
                    "cannot read " + report.fullName(pack.name()) + ": " + Reason.of(e) + "; it is left as it is");
        }
        return null;
    }

    private void sweepUnindexedPack(ObjectStorage.Info pack, ObjectException failure) throws FsException, IOException {
        boolean needed = named.needsObject(pack.name());
        String why = needed
                ? ""
                : survey.inventory().hasUnresolved()
                        ? "it may hold contents that are missing from their recorded location"
                        : files.whyKeepUnindexed(pack);
        if (!needed && why.isEmpty()) {
            deletions.add(pack, 1);
            return;
        }
        report.kept(1);
        if (failure instanceof DamagedObjectException) {
            report.problem(failure.getMessage()
                    + "; it is left as it is, because it may hold needed copies; run 'scoutfs archive verify"
                    + " --all --repair'");
        } else if (!needed) {
            report.line("kept " + report.fullName(pack.name()) + ": it is cold and has no warm index, and " + why);
        }
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
