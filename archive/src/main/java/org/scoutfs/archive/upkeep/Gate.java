package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Checked;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.upkeep.Witness.Claim;
import org.scoutfs.archive.upkeep.Witness.Version;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The only way to delete states, segments and contents from a directory or a bucket, and to learn whether a cartridge
 * may be erased. An object with contents stays if the {@link Witness} has a claim to a version in it, or it is younger
 * than the cut-off, unless a reader would find a sound copy without it. Not thread-safe.
 */
public final class Gate {
    /** The other copies for this many doubts are read together, so that neighbours in a pack share a request. */
    private static final int DOUBTS_TOGETHER = 4096;

    private final StoreSet stores;
    private final ArchiveStore store;
    private final Witness witness;
    private final boolean asksStates;
    private final Consumer<String> alerts;

    /** The objects that the last {@link #examine} has let pass. */
    private final Set<String> passed = new HashSet<>();

    private @Nullable Set<String> namedSegments;
    private @Nullable Predicate<String> namedPacks;
    private boolean disagreed;
    private boolean knowsTable;

    /** A claim to a copy in an object that is to be deleted, with the other copies that a reader would try. */
    private record Doubt(String object, CopyLocation held, Claim claim, List<CopyLocation> others) {}

    /**
     * @param asksStates false if a full store gives up what only the latest state has
     * @param alerts receives a sentence for each object about which the caller and the witness disagree, or which
     *     cannot be examined
     */
    public Gate(StoreSet stores, ArchiveStore store, Witness witness, boolean asksStates, Consumer<String> alerts) {
        this.stores = stores;
        this.store = store;
        this.witness = witness;
        this.asksStates = asksStates;
        this.alerts = alerts;
    }

    /** Returns the names of those objects that may be deleted together. Segments have to come after their states. */
    public Set<String> examine(List<ObjectStorage.Info> objects) throws FsException, IOException {
        passed.clear();
        Set<String> doomed = objects.stream().map(ObjectStorage.Info::name).collect(Collectors.toSet());
        List<ObjectStorage.Info> contents = new ArrayList<>();
        for (ObjectStorage.Info object : objects) {
            if (ArchiveStore.holdsCopies(object.name())) {
                contents.add(object);
            } else if (mayGo(object.name())) {
                passed.add(object.name());
            }
        }
        boolean _ = !contents.isEmpty() && store.table().refresh();
        List<Doubt> doubts = new ArrayList<>();
        try (OrderedRequests<ObjectStorage.Info, Optional<List<CopyLocation>>> indexes =
                new OrderedRequests<>(store.storage().requestLink(), contents, this::copiesIn)) {
            for (int i = 0; i < contents.size(); i++) {
                ObjectStorage.Info object = contents.get(i);
                try {
                    List<CopyLocation> copies = indexes.get(i).orElse(null);
                    if (copies != null || isUnnamed(object)) {
                        doubts.addAll(copies == null ? List.of() : doubtsAbout(object, copies, doomed));
                        passed.add(object.name());
                    }
                } catch (UnreadableObjectException e) {
                    alerts.accept("kept an object that cannot be examined: " + Reason.of(e));
                }
                if (doubts.size() >= DOUBTS_TOGETHER || i == contents.size() - 1) {
                    resolve(doubts);
                    doubts.clear();
                }
            }
        }
        return Set.copyOf(passed);
    }

    private boolean mayGo(String name) throws FsException, IOException {
        CatalogState state = CatalogState.parse(name);
        if (state != null && !witness.isReplaced(state, store) && !witness.mayGo(state)) {
            alert(Storages.where(store.location(), name), "it has a moment of the past that is to be kept");
            return false;
        }
        if (name.startsWith(Segment.FOLDER)) {
            namedSegments = namedSegments == null ? witness.namedSegments(store) : namedSegments;
            return !namedSegments.contains(name);
        }
        return true;
    }

    /**
     * Returns those copies that have to stay, of some that are on a medium which is to be erased as a whole. Another
     * copy of the same version counts if the store's indexes have all of it. Its own medium is examined before that is
     * erased.
     *
     * @param seconds the Unix time at which the store got these copies
     */
    public Set<CopyLocation> wantedOn(String medium, long seconds, List<CopyLocation> copies)
            throws FsException, IOException {
        Map<Version, List<Claim>> claims = claims(seconds, copies);
        Set<CopyLocation> wanted = new HashSet<>(witness.isYoung(store.id(), seconds) ? copies : List.of());
        boolean reported = false;
        for (CopyLocation copy : copies) {
            for (Claim claim : Objects.requireNonNull(claims.get(Version.of(copy.name())))) {
                if (!isServedElsewhere(claim, copy)) {
                    wanted.add(copy);
                    if (claim.isSure() && !reported) {
                        reported = true;
                        alert(medium, describe(copy, claim));
                    }
                }
            }
        }
        return wanted;
    }

    private boolean isServedElsewhere(Claim claim, CopyLocation copy) throws IOException {
        for (ArchiveRecord record : claim.records()) {
            if (record.store() == store.id() && !isSame(record.location(), copy) && isListed(record.location())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether two copies begin at the same address. */
    static boolean isSame(CopyLocation one, CopyLocation other) {
        return one.object().equals(other.object())
                && one.in() != null
                && other.in() != null
                && one.in().offset() == other.in().offset();
    }

    /** Returns whether the store's indexes are known to have all of a copy. */
    boolean isListed(CopyLocation copy) throws IOException {
        try {
            return !store.isMissing(copy);
        } catch (ObjectException e) {
            return false;
        }
    }

    private Map<Version, List<Claim>> claims(long seconds, List<CopyLocation> copies) throws FsException, IOException {
        return witness.claims(
                store.id(),
                seconds,
                copies.stream().map(copy -> Version.of(copy.name())).toList(),
                asksStates);
    }

    /** Returns those of some copies in an object that a purge has given up, because nobody has a claim to them. */
    Set<CopyLocation> purged(ObjectStorage.Info object, List<CopyLocation> copies) throws FsException, IOException {
        if (copies.isEmpty() || !witness.isPurged(store.id(), object.modifiedSeconds())) {
            return Set.of();
        }
        if (!knowsTable) {
            knowsTable = true;
            boolean _ = store.table().refresh();
        }
        Map<Version, List<Claim>> claims = claims(object.modifiedSeconds(), copies);
        Set<CopyLocation> unclaimed = new HashSet<>(copies);
        for (CopyLocation copy : copies) {
            for (Claim claim : Objects.requireNonNull(claims.get(Version.of(copy.name())))) {
                if (mayServe(store.identify(object, copy), claim)) {
                    unclaimed.remove(copy);
                }
            }
        }
        return unclaimed;
    }

    /** Deletes objects that the last {@link #examine} has returned. */
    public void delete(List<String> names) throws IOException {
        if (!passed.containsAll(names)) {
            throw new IllegalStateException("not all of " + names + " have passed the gate");
        }
        store.deleteContents(names);
    }

    /**
     * Ends the alert of an earlier run if this one has had no disagreement. Call it after the whole store was pruned.
     */
    public void finish() {
        if (!disagreed) {
            store.damage().set(DamageNotes.DISAGREEMENT, "");
        }
    }

    /** Raises the alert for something that was about to be destroyed although it is wanted. */
    private void alert(String what, String why) {
        disagreed = true;
        String text = what + " was about to be destroyed, and is kept: " + why
                + ". Run 'scoutfs archive verify --all --repair', and prune again; if this repeats, report it as a bug";
        store.damage().set(DamageNotes.DISAGREEMENT, text);
        alerts.accept(text);
    }

    private static String describe(CopyLocation copy, Claim claim) {
        return claim.who() + " still wants version "
                + Long.toUnsignedString(copy.name().version()) + " of inode "
                + Long.toUnsignedString(copy.name().ino()) + ", which has no other sound copy in this store";
    }

    /** Returns what an object says that it holds; nothing if it is a pack whose index is cold or damaged. */
    private Optional<List<CopyLocation>> copiesIn(ObjectStorage.Info object) throws IOException {
        try {
            return Optional.of(
                    object.cold() || LargeName.parse(object.name()) != null
                            ? store.copiesIn(object)
                            : PackIndex.readFromPack(store.storage(), object));
        } catch (IOException e) {
            try {
                return Optional.of(store.copiesIn(object));
            } catch (ColdObjectException | DamagedObjectException _) {
                return Optional.empty();
            }
        }
    }

    private boolean isUnnamed(ObjectStorage.Info pack) throws FsException, IOException {
        namedPacks = namedPacks == null ? witness.namedPacks(store) : namedPacks;
        return pack.modifiedSeconds() <= witness.cutOff(store.id()) && !namedPacks.test(pack.name());
    }

    private List<Doubt> doubtsAbout(ObjectStorage.Info object, List<CopyLocation> copies, Set<String> doomed)
            throws FsException, IOException {
        Map<Version, List<Claim>> claims = claims(object.modifiedSeconds(), copies);
        List<Doubt> doubts = new ArrayList<>();
        for (CopyLocation copy : copies) {
            List<Claim> all = new ArrayList<>(Objects.requireNonNull(claims.get(Version.of(copy.name()))));
            if (witness.isYoung(store.id(), object.modifiedSeconds())) {
                all.add(new Claim("keep-past", List.of(), true));
            }
            CopyLocation held = all.isEmpty() ? copy : store.identify(object, copy);
            for (Claim claim : all) {
                if (mayServe(held, claim)) {
                    doubts.add(new Doubt(object.name(), held, claim, others(held, claim, doomed)));
                }
            }
        }
        return doubts;
    }

    /** Keeps each object with a claimed copy for which no other is sound. */
    private void resolve(List<Doubt> doubts) throws IOException {
        Set<CopyLocation> sound = sound(doubts.stream()
                .flatMap(doubt -> doubt.others.stream())
                .distinct()
                .toList());
        Set<String> reported = new HashSet<>();
        for (Doubt doubt : doubts) {

            if (Collections.disjoint(doubt.others, sound)) {
                passed.remove(doubt.object);
                if (doubt.claim.isSure() && reported.add(doubt.object)) {
                    alert(Storages.where(store.location(), doubt.object), describe(doubt.held, doubt.claim));
                }
            }
        }
    }

    /** Inode numbers and versions repeat in another history. The digest shows whether a copy could serve a claim. */
    private boolean mayServe(CopyLocation held, Claim claim) throws IOException {
        for (ArchiveRecord record : claim.records()) {
            CopyLocation row = store.table().lookUp(record.object());
            if (record.object().equals(held.name())
                    || record.location().object().equals(held.object())
                    || held.equals(row)) {
                return true;
            }
        }
        return claim.records().isEmpty() || held.name().digest().isEmpty();
    }

    /** Returns where a reader would look for the claimed contents, if the doomed objects were gone. */
    private List<CopyLocation> others(CopyLocation held, Claim claim, Set<String> doomed) throws IOException {
        List<CopyLocation> others = new ArrayList<>();
        Set<ObjectName> names = new LinkedHashSet<>(
                claim.records().stream().map(ArchiveRecord::object).toList());
        if (names.isEmpty() && !held.name().digest().isEmpty()) {
            names.add(held.name());
        }
        for (ObjectName name : names) {
            claim.records().stream()
                    .filter(record ->
                            record.store() == store.id() && record.object().equals(name))
                    .forEach(record -> others.add(record.location()));
            Optional.ofNullable(store.table().lookUp(name)).ifPresent(others::add);
        }
        // A wrong row may lead to the sound copy of another file.
        others.removeIf(other ->
                doomed.contains(other.object()) || !Version.of(other.name()).equals(Version.of(held.name())));
        return others;
    }

    /** Returns those of some copies that are sound. Nothing is believed: the bytes are read. */
    private Set<CopyLocation> sound(List<CopyLocation> copies) throws IOException {
        Set<CopyLocation> sound = new HashSet<>();
        Map<String, Boolean> cold = new HashMap<>();
        for (Map.Entry<CopyLocation, Checked> copy : Checked.read(stores, store, copies, CopyAccess.EXACT, _ -> false)
                .entrySet()) {
            CopyLocation at = copy.getKey();
            if (copy.getValue().failure() instanceof ColdObjectException && !cold.containsKey(at.object())) {
                cold.put(at.object(), store.tables().isIntact(at));
            }
            if (copy.getValue().failure() == null || cold.getOrDefault(at.object(), false)) {
                sound.add(at);
            }
        }
        return sound;
    }
}
