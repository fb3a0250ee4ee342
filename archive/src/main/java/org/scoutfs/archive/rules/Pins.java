package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.format.PinLimits;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/** Removes expired pins, and keeps the size that each pin adds to its user's total up to date. Not thread-safe. */
final class Pins {
    private static final String TOTALS = Marks.TOTAL + "pin.";

    /**
     * The name of the root directory's mark that says that {@link #putIntoCatalog} has touched all pinned files to get
     * their pins into the catalog.
     */
    private static final String IN_CATALOG = Marks.PLAIN + "pins_in_catalog";

    private static final int BATCH = 512;

    private final Volume volume;
    private final RuleBook book;
    private final AgentLog log;

    Pins(Volume volume, RuleBook book, AgentLog log) {
        this.volume = volume;
        this.book = book;
        this.log = log;
    }

    /**
     * Touches each pinned file once, so that the next state of the catalog has its pins. The catalog of a volume
     * without the mark {@link #IN_CATALOG} may lack them.
     */
    void putIntoCatalog() throws FsException {
        VolumeIndexes indexes = book.indexes();
        List<Marked> batch = indexes.marked(Marked.first(IndexMark.Kind.PIN, 0), BATCH);
        try (VolumeFile root = batch.isEmpty() ? null : volume.open(Volume.ROOT, Volume.Access.READ)) {
            if (root == null || root.record(IN_CATALOG) != null) {
                return;
            }
        }
        for (; !batch.isEmpty(); batch = indexes.marked(batch.getLast().next(), BATCH)) {
            indexes.change(
                    batch.stream()
                            .flatMap(pin -> Stream.of(
                                    new AttributeChange(pin.ino(), IN_CATALOG, ""),
                                    AttributeChange.remove(pin.ino(), IN_CATALOG)))
                            .toList(),
                    book::reportFailure);
        }
        indexes.change(List.of(new AttributeChange(Volume.ROOT, IN_CATALOG, "yes")), VolumeIndexes.Failed.THROW);
    }

    List<AttributeChange> changes(FileFacts file, PinLimits limits, long now) throws FsException {
        List<AttributeChange> changes = new ArrayList<>();
        Set<String> totals = new HashSet<>();
        for (IndexMark pin : file.marks(IndexMark.Kind.PIN)) {
            if (pin.high() > now && updateTotal(file, pin.low(), limits)) {
                totals.add(PinLimits.totalMark(pin.low()));
            } else {
                if (pin.high() > now) {
                    changes.add(new AttributeChange(file.ino(), FailureMark.NAME, FailureMark.PIN_TOO_LARGE.value()));
                }
                changes.add(AttributeChange.remove(file.ino(), pin));
                changes.add(AttributeChange.remove(file.ino(), PinLimits.totalMark(pin.low())));
            }
        }
        Set<String> stale = new TreeSet<>();
        file.attributes().forEach((name, _) -> {
            if (name.startsWith(TOTALS) && !totals.contains(name)) {
                stale.add(name);
            }
        });
        stale.forEach(name -> changes.add(AttributeChange.remove(file.ino(), name)));
        return changes;
    }

    /**
     * Updates the size with which a pinned file counts in its user's total.
     *
     * @return false if the file has grown beyond what its user may pin
     */
    private boolean updateTotal(FileFacts file, long uid, PinLimits limits) throws FsException {
        String name = PinLimits.totalMark(uid);
        String counted = Objects.requireNonNullElse(file.attribute(name), "");
        long size = file.stat().size();
        if (counted.equals(Long.toString(size))) {
            return true;
        }
        VolumeIndexes indexes = book.indexes();
        indexes.change(List.of(new AttributeChange(file.ino(), name, Long.toString(size))), book::reportFailure);
        if (uid == 0 || counted.matches("\\d{1,18}") && Long.parseLong(counted) > size) {
            return true;
        }
        indexes.refresh();
        for (XattrTotal total : indexes.totals(PinLimits.TOTAL, uid, 0, 1)) {
            if (total.a() == PinLimits.TOTAL
                    && total.b() == uid
                    && Long.compareUnsigned(total.total(), limits.bytes()) > 0) {
                log.info("the pin of user " + uid + " on " + volume.name(file.ino())
                        + " ends: the file has grown beyond the limit for pins");
                return false;
            }
        }
        return true;
    }
}
