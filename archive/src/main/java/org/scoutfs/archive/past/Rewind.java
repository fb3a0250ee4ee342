package org.scoutfs.archive.past;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.KeptVersions;
import org.scoutfs.archive.backend.KeptVersions.Version;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;

/**
 * Makes a store in a versioned bucket what it was at an earlier time. It only adds versions, and adds or removes the
 * markers of deletions. So it can be interrupted, and repeated with any time. It needs no key, because it decrypts
 * nothing. Not thread-safe.
 *
 * <p>Contents that were written later stay, or come back, in their first version. A volume that has survived may have
 * released those files, and readers check all contents by their digests.
 */
public final class Rewind {
    private static final int BATCH = 256;

    /**
     * An agent renews its lock more often than this. The lock itself proves nothing, since an intruder may have written
     * it.
     */
    private static final long LOCK_SECONDS = 120;

    private static final List<String> LOCKS = List.of(ArchiveStore.LOCK, "prune-lock");

    /**
     * The names that a store uses. Others stay as they are, because a store at the top of a bucket may have got
     * neighbours.
     */
    private static final Pattern OWN = Pattern.compile(
            "store|README|recover\\.py|settings|history|position|verification(-state)?|lock|prune-lock"
                + "|(objects|packs|tables|table|upkeep|moved|moves|catalog|expected|retired|damaged|verified|stamps|status|uses|reads|staged|tape|tmp)/.+");

    /** What happens to one object. */
    public enum Step {
        UNCHANGED,
        UNDELETED,
        COPIED,
        HIDDEN,
        COLD,
        NONE
    }

    private final ObjectStorage storage;
    private final KeptVersions versions;
    private final StoreLink link;
    private final Instant time;
    private final boolean dryRun;

    /** @param unixSeconds what was written within this second still counts */
    public Rewind(ObjectStorage storage, KeptVersions versions, StoreLink link, long unixSeconds, boolean dryRun) {
        this.storage = storage;
        this.versions = versions;
        this.link = link;
        this.time = Instant.ofEpochSecond(unixSeconds + 1).minusNanos(1);
        this.dryRun = dryRun;
    }

    /** Rewinds the store, reports the step for each object, and checks the result unless versions are cold. */
    public void run(long nowSeconds, BiConsumer<String, Step> report) throws FsException, IOException {
        requireSafe(nowSeconds);
        Set<Step> taken = EnumSet.noneOf(Step.class);
        walk(object -> apply(object, dryRun), (name, step) -> {
            taken.add(step);
            report.accept(name, step);
        });
        if (!dryRun && !taken.contains(Step.COLD)) {
            walk(this::check, (_, _) -> {});
        }
    }

    /** Throws if a second rewind would have to change an object. That also finds an agent that has started since. */
    private Step check(ObjectVersions object) throws IOException {
        Step step = apply(object, true);
        // A copy may have a new checksum. KeptVersions.makeCurrent has compared its bytes.
        boolean isCopy = step == Step.COPIED && object.showsLengthOf(Objects.requireNonNull(wanted(object)));
        if (step != Step.NONE && step != Step.UNCHANGED && !isCopy) {
            throw new IOException(Storages.where(storage.location(), ShownText.of(object.name()))
                    + " is not rewound: the server has ignored a request, or something has written to the store"
                    + " meanwhile; stop all agents and timers, and repeat the command");
        }
        return step;
    }

    @FunctionalInterface
    private interface Action {
        Step on(ObjectVersions object) throws IOException;
    }

    private void walk(Action action, BiConsumer<String, Step> report) throws IOException {
        List<ObjectVersions> batch = new ArrayList<>();
        List<ObjectVersions> headers = new ArrayList<>();
        versions.forEach("", version -> {
            if (batch.size() >= BATCH && !batch.getLast().name().equals(version.name())) {
                apply(batch, action, report);
            }
            add(isHeader(version.name()) ? headers : batch, version);
        });
        apply(batch, action, report);
        // Nothing opens an emptied store before its header is back.
        apply(headers, action, report);
    }

    private void add(List<ObjectVersions> objects, Version version) {
        if (objects.isEmpty() || !objects.getLast().name().equals(version.name())) {
            objects.add(new ObjectVersions(version.name(), time));
        }
        objects.getLast().add(version);
    }

    private static boolean isHeader(String name) {
        return name.equals(NewStore.HEADER) || name.matches("objects/store-\\p{XDigit}{16}");
    }

    private void requireSafe(long nowSeconds) throws FsException, IOException {
        String place = StorageKinds.withoutOptions(storage.location());
        if (!versions.isEnabled()) {
            throw new FsException(
                    Errno.EINVAL,
                    "versioning is not enabled for " + place + ", so a rewind would destroy objects",
                    new Advice("if it was only suspended, enable it again"));
        }
        List<ObjectVersions> found = new ArrayList<>();
        for (String prefix : List.of(NewStore.HEADER, "objects/store-")) {
            versions.forEach(prefix, version -> {
                if (isHeader(version.name())) {
                    add(found, version);
                }
            });
        }
        if (found.stream().allMatch(header -> header.then() == null)) {
            throw new FsException(
                    Errno.ENOENT,
                    place + " had no store at " + LocalTimes.text(time.getEpochSecond())
                            + ", or those versions have expired",
                    new Advice(
                            "check the place, and choose a time after the store was made and before it was damaged"));
        }
        for (String lock : dryRun ? List.<String>of() : LOCKS) {
            ObjectStorage.Info held = storage.info(lock);
            if (held != null && nowSeconds - held.modifiedSeconds() < LOCK_SECONDS && storage.isLocked(lock)) {
                throw new FsException(
                        Errno.EBUSY,
                        "an agent or a prune still writes to " + place,
                        new Advice("stop them on all hosts, or revoke their keys, and wait two minutes"));
            }
        }
    }

    private void apply(List<ObjectVersions> objects, Action action, BiConsumer<String, Step> report)
            throws IOException {
        List<Step> steps = OrderedRequests.all(dryRun ? StoreLink.serial() : link, objects, action::on);
        for (int i = 0; i < steps.size(); i++) {
            report.accept(objects.get(i).name(), steps.get(i));
        }
        objects.clear();
    }

    private Step apply(ObjectVersions object, boolean onlyLooks) throws IOException {
        if (!OWN.matcher(object.name()).matches()) {
            return Step.NONE;
        }
        Version wanted = wanted(object);
        if (wanted == null) {
            if (object.isVisible() && !onlyLooks) {
                storage.delete(List.of(object.name()));
            }
            return object.isVisible() ? Step.HIDDEN : Step.NONE;
        }
        List<Version> markers = object.markersAbove(wanted);
        if (markers == null) {
            return onlyLooks || versions.makeCurrent(wanted) ? Step.COPIED : Step.COLD;
        }
        for (Version marker : onlyLooks ? List.<Version>of() : markers) {
            versions.removeMarker(marker);
        }
        return markers.isEmpty() ? Step.UNCHANGED : Step.UNDELETED;
    }

    private static @Nullable Version wanted(ObjectVersions object) {
        String name = object.name();
        if (LOCKS.contains(name) || name.startsWith("status/") || name.startsWith("tmp/")) {
            return null;
        }
        String described = name.startsWith(ObjectStorage.TABLES) ? name.substring(ObjectStorage.TABLES.length()) : name;
        return object.then() == null && ArchiveStore.holdsCopies(described) ? object.firstLater() : object.then();
    }
}
