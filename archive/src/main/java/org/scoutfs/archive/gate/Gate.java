package org.scoutfs.archive.gate;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.archive.gate.Witness.Version;
import org.scoutfs.archive.gate.Witness.Want;
import org.scoutfs.archive.gate.Witness.Who;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * The only way to delete contents from a directory or a bucket. An object stays if the {@link Witness} has a claim to a
 * version in it, unless a reader would find a sound copy without that object. Not thread-safe.
 */
public final class Gate implements AutoCloseable {
    /** Packs are examined together while their sizes add up to no more than this, which bounds the memory. */
    private static final long TOGETHER_BYTES = 4 << 20;

    private final Volume volume;
    private final ArchiveStore store;
    private final Witness witness;
    private final Consumer<String> alerts;

    /** The objects that the last {@link #examine} has let pass. */
    private final Set<String> passed = new HashSet<>();

    private boolean disagreed;

    /** A copy in an object that is to be deleted, with one claim to its version. */
    private record Claim(CopyLocation held, Want want) {
        /** Without a record, only a list of moves can lead from the copy to its replacement. */
        CopyLocation start() {
            return Objects.requireNonNullElse(want.location(), held);
        }
    }

    /** An object that is to be deleted, with the claims to its copies. */
    private record Claimed(ObjectStorage.Info object, List<Claim> claims) {
        List<CopyLocation> starts() {
            return claims.stream()
                    .flatMap(claim -> Stream.of(claim.start(), claim.held))
                    .distinct()
                    .toList();
        }
    }

    /**
     * @param alerts receives a sentence for each object about which the caller and the witness disagree, or which
     *     cannot be examined
     */
    public Gate(Volume volume, ArchiveStore store, HostClock clock, Consumer<String> alerts) {
        this.volume = volume;
        this.store = store;
        this.witness = new Witness(store, clock);
        this.alerts = alerts;
    }

    /**
     * Returns the names of those objects that may be deleted together.
     *
     * @param givenUp the objects that a full store gives up on purpose; only files can keep these
     */
    public Set<String> examine(List<ObjectStorage.Info> objects, Set<String> givenUp) throws FsException, IOException {
        passed.clear();
        Set<String> doomed = objects.stream().map(ObjectStorage.Info::name).collect(Collectors.toSet());
        List<ObjectStorage.Info> together = new ArrayList<>();
        long bytes = 0;
        for (ObjectStorage.Info object : objects) {
            if (!ArchiveStore.holdsCopies(object.name())) {
                passed.add(object.name());
                continue;
            }
            witness.requireStates();
            if (bytes + object.bytes() > TOGETHER_BYTES) {
                passReplaced(passUnclaimed(together, givenUp), doomed);
                together.clear();
                bytes = 0;
            }
            together.add(object);
            bytes += object.bytes();
        }
        passReplaced(passUnclaimed(together, givenUp), doomed);
        return Set.copyOf(passed);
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

    /** Lets the objects pass in which nothing is wanted, and returns the others that can be read. */
    private List<Claimed> passUnclaimed(List<ObjectStorage.Info> objects, Set<String> givenUp)
            throws FsException, IOException {
        List<Claimed> claimed = new ArrayList<>();
        try (OrderedRequests<ObjectStorage.Info, Optional<List<CopyLocation>>> indexes =
                new OrderedRequests<>(store.storage().requestLink(), objects, this::copiesIn)) {
            for (int i = 0; i < objects.size(); i++) {
                ObjectStorage.Info object = objects.get(i);
                try {
                    List<CopyLocation> copies = indexes.get(i).orElse(null);
                    List<Claim> claims = copies == null ? List.of() : claims(copies, givenUp.contains(object.name()));
                    if (!claims.isEmpty()) {
                        claimed.add(new Claimed(object, claims));
                    } else if (copies != null || !witness.isNamed(object.name())) {
                        passed.add(object.name());
                    }
                } catch (IOException e) {
                    reportUnreadable(object, e);
                }
            }
        }
        return claimed;
    }

    private List<Claim> claims(List<CopyLocation> copies, boolean givenUp) throws FsException, IOException {
        Map<Version, List<Want>> wants = witness.ask(
                volume, copies.stream().map(copy -> Version.of(copy.name())).toList());
        List<Claim> claims = new ArrayList<>();
        for (CopyLocation copy : copies) {
            wants.getOrDefault(Version.of(copy.name()), List.of()).stream()
                    .filter(want -> !givenUp || want.who() != Who.STATE)
                    .forEach(want -> claims.add(new Claim(copy, want)));
        }
        return claims;
    }

    /** Lets the objects pass whose wanted copies a reader would find elsewhere. */
    private void passReplaced(List<Claimed> objects, Set<String> doomed) throws IOException {
        try (OrderedRequests<Claimed, Set<CopyLocation>> replaced = new OrderedRequests<>(
                store.storage().requestLink(), objects, one -> soundWithout(doomed, one.starts()))) {
            for (int i = 0; i < objects.size(); i++) {
                Claimed one = objects.get(i);
                try {
                    if (isDispensable(one.object, one.claims, replaced.get(i))) {
                        passed.add(one.object.name());
                    }
                } catch (IOException e) {
                    reportUnreadable(one.object, e);
                }
            }
        }
    }

    private void reportUnreadable(ObjectStorage.Info object, IOException failure) throws IOException {
        store.checkPresent();
        alerts.accept(Storages.where(store.location(), object.name())
                + " stays, since it or its replacement cannot be read: " + Reason.of(failure));
    }

    private boolean isDispensable(ObjectStorage.Info object, List<Claim> claims, Set<CopyLocation> replaced)
            throws IOException {
        for (Claim claim : claims) {
            // A spare copy is wanted while the recorded one is damaged. No record leads to it, so it is enough that it
            // has been moved.
            if (!replaced.contains(claim.start())
                    && !replaced.contains(claim.held)
                    && !hasOtherContents(object, claim)) {
                // A file may have lost its name since prune has read it, which is no disagreement.
                if (claim.want.who() != Who.UNREADABLE_FILE) {
                    disagreed = true;
                    alerts.accept(witness.alert(
                            Storages.where(store.location(), object.name()),
                            Version.of(claim.held.name()),
                            claim.want));
                }
                return false;
            }
        }
        return true;
    }

    /**
     * Returns what an object says that it holds; nothing if it is a pack whose index is cold or damaged. The name of an
     * object outside a pack gives no digest.
     */
    private Optional<List<CopyLocation>> copiesIn(ObjectStorage.Info object) throws IOException {
        LargeName own = LargeName.parse(object.name());
        if (own != null) {
            return Optional.of(List.of(new CopyLocation(
                    new ObjectName(own.ino(), own.version(), ""),
                    new CopyLocation.Part(object.name(), 0, object.bytes()))));
        }
        try {
            return Optional.of(PackIndex.readFromPack(store.storage(), object));
        } catch (IOException e) {
            try {
                return Optional.of(PackIndex.read(store.storage(), object));
            } catch (ColdObjectException | DamagedObjectException _) {
                return Optional.empty();
            }
        }
    }

    /**
     * Inode numbers and versions repeat in another history. The digest shows whether a copy could serve a claim at all.
     */
    private boolean hasOtherContents(ObjectStorage.Info object, Claim claim) throws IOException {
        ObjectName held = claim.held.name();
        try {
            return !claim.start().object().equals(object.name())
                    && !claim.start()
                            .name()
                            .equals(
                                    claim.held.isInPack()
                                            ? held
                                            : store.layout()
                                                    .identify(object, held.ino(), held.version())
                                                    .name());
        } catch (ObjectException e) {
            return false;
        }
    }

    /**
     * Returns the locations from which a reader would get sound contents if the doomed objects were gone. No list is
     * believed: the bytes are read.
     */
    private Set<CopyLocation> soundWithout(Set<String> doomed, List<CopyLocation> locations) throws IOException {
        Set<CopyLocation> sound = new HashSet<>();
        store.moved().dropCache();
        List<MovedObjects.Located> _ = store.moved().follow(locations, together -> {
            String name = together.getFirst().now().object();
            ObjectStorage.Info object =
                    doomed.contains(name) ? null : store.storage().info(name);
            List<CopyLocation> copies =
                    together.stream().map(MovedObjects.Located::now).distinct().toList();
            boolean all = object != null && areSound(object, copies);
            for (MovedObjects.Located one : together) {
                if (all || (object != null && copies.size() > 1 && areSound(object, List.of(one.now())))) {
                    sound.add(one.named());
                }
            }
            // A reader goes on from a damaged copy to its replacement, too.
            return all;
        });
        return sound;
    }

    private boolean areSound(ObjectStorage.Info object, List<CopyLocation> copies) throws IOException {
        boolean packed = copies.getFirst().isInPack();
        try {
            if (object.cold()) {
                // A cold object is compared by its length, the server's checksum and its index.
                ObjectStorage.Info _ = store.inspect(copies.getFirst());
                return !packed
                        || Set.copyOf(PackIndex.read(store.storage(), object)).containsAll(copies);
            }
            if (packed) {
                SmallObjects.readExactly(store.storage(), copies);
                return true;
            }
            for (CopyLocation copy : copies) {
                try (StoredObject contents = store.open(copy)) {
                    contents.readAll();
                }
            }
            return true;
        } catch (UnreadableObjectException e) {
            throw e;
        } catch (ObjectException | EOFException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        witness.close();
    }
}
