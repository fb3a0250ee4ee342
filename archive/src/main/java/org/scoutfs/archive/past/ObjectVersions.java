package org.scoutfs.archive.past;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.KeptVersions.Version;

/** Keeps what a {@link Rewind} needs of the versions of one object, however many it has. Not thread-safe. */
final class ObjectVersions {
    /** An object with more markers is copied instead. */
    private static final int MAX_MARKERS = 100;

    private final String name;
    private final Instant time;
    private final List<Version> markers = new ArrayList<>();
    private @Nullable Version newest;
    private @Nullable Version firstLater;
    private @Nullable Version lastWritten;
    private @Nullable Version lastDeleted;

    ObjectVersions(String name, Instant time) {
        this.name = name;
        this.time = time;
    }

    String name() {
        return name;
    }

    /** Adds the next version of a listing. */
    void add(Version version) {
        boolean inTime = !version.time().isAfter(time);
        if (version.isMarker()) {
            lastDeleted = lastDeleted == null && inTime ? version : lastDeleted;
            if (markers.size() < MAX_MARKERS) {
                markers.add(version);
            }
        } else {
            newest = newest == null ? version : newest;
            lastWritten = lastWritten == null && inTime ? version : lastWritten;
            firstLater = inTime ? firstLater : version;
        }
    }

    /**
     * Returns the version that readers got at the time; null if there was none. Some servers have whole seconds, and in
     * doubt the object existed.
     */
    @Nullable
    Version then() {
        boolean deleted = lastWritten != null
                && lastDeleted != null
                && (lastDeleted.current() || lastDeleted.time().isAfter(lastWritten.time()));
        return deleted ? null : lastWritten;
    }

    /** Returns the first version that was written after the time; null if there is none. */
    @Nullable
    Version firstLater() {
        return firstLater;
    }

    boolean isVisible() {
        return newest != null && newest.current();
    }

    boolean showsLengthOf(Version wanted) {
        return newest != null && newest.current() && newest.bytes() == wanted.bytes();
    }

    /**
     * Returns the markers without which readers get the bytes of a version, the oldest first. Null if that needs a
     * copy.
     */
    @Nullable
    List<Version> markersAbove(Version wanted) {
        Version top = Objects.requireNonNull(newest);
        if (!top.equals(wanted)
                && (top.bytes() != wanted.bytes()
                        || top.checksum().isEmpty()
                        || !top.checksum().equals(wanted.checksum()))) {
            return null;
        }
        if (top.current()) {
            return List.of();
        }
        List<Version> above = markers.reversed().stream()
                .filter(marker -> !marker.time().isBefore(top.time()))
                .toList();
        return above.isEmpty() || above.size() == MAX_MARKERS ? null : above;
    }
}
