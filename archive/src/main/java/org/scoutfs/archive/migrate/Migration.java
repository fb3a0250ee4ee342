package org.scoutfs.archive.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.catalog.SegmentBytes;
import org.scoutfs.archive.catalog.StateText;
import org.scoutfs.archive.store.FormerVersions;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.VerifyState;

/** Adds the objects of the present version to a store of an earlier one. */
public final class Migration implements FormerVersions {
    private static final int BATCH = 1000;
    private static final String VERIFICATION = "verification";

    /**
     * The line of the last complete round: {@code read BEGAN LAST-SEQ SEQ INO COPIES BYTES COLD DAMAGED WRONG-SUMS}.
     */
    private static final Pattern READ =
            Pattern.compile("(?m)^read (\\d{1,12}) \\d+ \\d+ \\d+" + " (\\d{1,18})".repeat(4) + " \\d+$");

    @Override
    public ObjectStorage view(ObjectStorage storage, long storeId) {
        return new FormerStore(storage, storeId);
    }

    @Override
    public void migrate(ObjectStorage storage, long storeId) throws IOException {
        try (FormerStore view = new FormerStore(storage, storeId)) {
            for (FormerCatalog catalog : view.catalogs()) {
                copySegments(catalog, storage);
            }
            // The note comes before the states, so that one which is not copied counts as missing.
            view.expected().save(storage);
            for (List<String> some : view.lackingStates().stream()
                    .gather(Gatherers.windowFixed(BATCH))
                    .toList()) {
                List<String> _ = OrderedRequests.all(storage.requestLink(), some, name -> {
                    storage.put(name, view.get(name));
                    return name;
                });
            }
            ObjectStorage.Info table = view.lackingTable();
            if (table != null) {
                CatalogCopier.copy(SegmentBytes.stored(view, table.name()), table.bytes(), storage, table.name());
            }
        }
        copyVerification(storage);
    }

    private static void copySegments(FormerCatalog catalog, ObjectStorage storage) throws IOException {
        if (catalog.folder().isEmpty()) {
            return;
        }
        Set<String> present = new HashSet<>();
        storage.forEach(Segment.FOLDER, object -> present.add(object.name()));
        List<ObjectStorage.Info> inherited = new ArrayList<>();
        storage.forEach(catalog.folder() + Segment.FOLDER, inherited::add);
        for (ObjectStorage.Info segment : inherited) {
            String name = segment.name().substring(catalog.folder().length());
            try {
                if (!present.contains(name)) {
                    CatalogCopier.copy(SegmentBytes.stored(storage, segment.name()), segment.bytes(), storage, name);
                }
            } catch (DamagedObjectException e) {
                // It does not decrypt. Verification reports its states, and the store must take new copies all the
                // same.
            }
        }
    }

    /**
     * Keeps the last complete round of verification. A round that was under way went in another order, and begins
     * again. The time for which upkeep may be idle counts from the migration.
     */
    private static void copyVerification(ObjectStorage storage) throws IOException {
        ObjectStorage.Info former = storage.info(VERIFICATION);
        if (former == null || VerifyState.read(storage) != null) {
            return;
        }
        Matcher read = READ.matcher(new String(storage.get(VERIFICATION), ISO_8859_1));
        long[] n = read.find()
                ? IntStream.rangeClosed(1, 5)
                        .mapToLong(i -> Long.parseLong(read.group(i)))
                        .toArray()
                : null;
        VerifyState.Round round = n == null ? null : new VerifyState.Round(n[0], n[1], n[2], n[3], n[4]);
        long now = Objects.requireNonNullElse(storage.info(ExpectedStates.STATES), former)
                .modifiedSeconds();
        new VerifyState(now, null, 0, null, "", round, new VerifyState.Pace(0, 0, 0)).write(storage);
    }

    @Override
    public List<String> folders() {
        return List.of(
                "catalog/ended/", "catalog/states/", "expected/retired/", "moved/", "moves/", "retired/", "verified/");
    }

    @Override
    public byte[] state(byte[] text, StoreHistory history, long storeId) throws IOException {
        String name = new String(text, ISO_8859_1).lines().skip(1).findFirst().orElse("");
        CatalogState former = FormerCatalog.parse(name, new HistoryId(0, storeId), 0);
        if (former == null) {
            return text;
        }
        // If the history is damaged, no earlier state is known to belong to the same one.
        int begin = history.equals(StoreHistory.DAMAGED)
                ? former.number()
                : history.begins().stream()
                        .filter(number -> number <= former.number())
                        .reduce(0, Math::max);
        return StateText.encode(
                Objects.requireNonNull(FormerCatalog.parse(name, new HistoryId(begin, storeId), former.unixSeconds())),
                StateText.decode(name, text, "a cartridge"));
    }
}
