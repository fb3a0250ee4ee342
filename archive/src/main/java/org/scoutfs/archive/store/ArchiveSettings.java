package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * The list of a volume's stores, and its archive settings. The volume keeps them in an attribute of its root directory,
 * and each store has a duplicate for restores (docs/dev/archive-store.md#the-settings).
 *
 * @param stores the stores, in the order in which they were added
 * @param changedSeconds the Unix time of the last change; it always rises
 */
public record ArchiveSettings(
        List<KnownStore> stores, Map<Setting, Long> values, long changedSeconds, MinCopies minCopies, Unknown unknown) {
    /** The settings of a volume that never had any. */
    public static final ArchiveSettings NONE = new ArchiveSettings(List.of(), Map.of(), 0);

    /**
     * The maximum number of stores of a volume, including retired and lost ones. All must fit into one attribute, with
     * their places.
     */
    public static final int MAX_STORES = 64;

    private static final int MAX_BYTES = 60 << 10;
    private static final int MAX_ATTEMPTS = 10;
    /** The name of the object in which a store keeps the settings. */
    public static final String OBJECT = "settings";

    private static final String UNUSABLE = "unusable";
    private static final String CHANGED = "changed";
    private static final String STORE = "store";
    private static final String MIN_COPIES_STATE = "min-copies-state";

    /**
     * What this class does not know, such as the lines of {@link KeepPast}. It is written back unchanged.
     *
     * @param lines by their names
     * @param words the further words in the lines of stores, by store id
     */
    public record Unknown(Map<String, String> lines, Map<Long, String> words) {}

    /** Where the value of {@link Setting#MIN_COPIES} comes from. */
    public enum MinCopies {
        /** The stored settings lack it, and nothing has examined yet whether files were released onto one copy. */
        EARLIER,
        /** The volume had released files onto one copy, so the upgrade has set the value 1. */
        UNDECIDED,
        /** The value is the default, or an administrator has set it. */
        DECIDED
    }

    /** Computes new settings from the present ones. It may be called more than once. */
    @FunctionalInterface
    public interface Change {
        ArchiveSettings apply(ArchiveSettings present) throws FsException;
    }

    public ArchiveSettings {
        stores = List.copyOf(stores);
        values = Map.copyOf(values);
    }

    public ArchiveSettings(List<KnownStore> stores, Map<Setting, Long> values, long changedSeconds) {
        this(stores, values, changedSeconds, MinCopies.DECIDED, new Unknown(KeepPast.PRUNED_BY_AGENTS, Map.of()));
    }

    public int activeStores() {
        return ids(KnownStore.State.ACTIVE::equals).size();
    }

    /** Whether files are released onto one copy only because the volume did so before its upgrade. */
    public boolean wantsMinCopiesDecision() {
        return minCopies == MinCopies.UNDECIDED;
    }

    public ArchiveSettings with(MinCopies state) {
        return new ArchiveSettings(stores, values, changedSeconds, state, unknown);
    }

    public long value(Setting setting) {
        return values.getOrDefault(setting, setting.defaultValue());
    }

    /** Returns the store with this id, or null if the volume does not know it. */
    public @Nullable KnownStore store(long id) {
        return stores.stream().filter(store -> store.id() == id).findFirst().orElse(null);
    }

    /** Returns whether a store is retired, so that this heir should have all that its states name. */
    public boolean isRetiredInto(long id, long heir) {
        KnownStore known = store(id);
        return known != null && known.state() == KnownStore.State.RETIRED && known.heir() == heir;
    }

    /** Returns whether a retired store may have last copies again, because its heir is no longer in use. */
    public boolean isNeededAgain(KnownStore store) {
        KnownStore heir = store(store.heir());
        return store.state() == KnownStore.State.RETIRED
                && heir != null
                && !heir.state().isUsable();
    }

    public KnownKey key(long id) {
        KnownStore known = store(id);
        return known == null ? KnownKey.NONE : known.key();
    }

    /** Throws unless a store has the key of the known store with its id, and of the one that is in use at its place. */
    public void requireKeyOf(ArchiveStore store) throws IOException {
        for (KnownStore known : stores) {
            if (known.id() == store.id()
                    || store(store.id()) == null && known.state().isUsable() && known.isCalled(store.location())) {
                known.key().requireOf(store);
            }
        }
    }

    /** Throws if a store must not have the last copy of anything, because its key may exist only on the hosts. */
    public void requireKeyCopy(ArchiveStore store) throws IOException {
        if (key(store.id()).orThatOf(store).lacksCopy()) {
            throw new IOException("the key of the encrypted store " + StorageKinds.withoutOptions(store.location())
                    + " may exist only on these hosts: show a second copy of it with 'scoutfs archive store"
                    + " set NAME --key-copy FILE'");
        }
    }

    public Traffic traffic(long id) {
        KnownStore known = store(id);
        return known == null ? Traffic.UNLIMITED : known.traffic();
    }

    /**
     * Finds a store by name, id or place; null if there is none. If several stores were at that place, the usable one
     * is preferred.
     */
    public @Nullable KnownStore findStore(String text) {
        return stores.reversed().stream()
                .filter(store -> store.isCalled(text))
                .min(Comparator.comparing(store -> !store.state().isUsable()))
                .orElse(null);
    }

    /** Returns the ids of the stores whose state matches the predicate. */
    public Set<Long> ids(Predicate<KnownStore.State> states) {
        return stores.stream()
                .filter(store -> states.test(store.state()))
                .map(KnownStore::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the ids of the stores whose copies do not count. */
    public Set<Long> unusable() {
        return ids(state -> !state.isUsable());
    }

    /**
     * Returns the ids of the stores whose copies do not count. It reads them from the facts of a file, which the mount
     * gives to any user.
     */
    public static Set<Long> unusable(FileFacts file) {
        String line = file.attribute(FileFacts.ARCHIVE_SETTINGS);
        if (line == null) {
            return new HashSet<>();
        }
        return Stream.of(line.split(" "))
                .filter(word -> word.length() == 16 && word.chars().allMatch(HexFormat::isHexDigit))
                .map(HexFormat::fromHexDigitsToLong)
                .collect(Collectors.toSet());
    }

    /** Adds a store, or replaces the one with its id. */
    public ArchiveSettings with(KnownStore store) {
        List<KnownStore> all = new ArrayList<>(stores);
        all.replaceAll(other -> other.id() == store.id() ? store : other);
        if (store(store.id()) == null) {
            all.add(store);
        }
        return new ArchiveSettings(all, values, changedSeconds, minCopies, unknown);
    }

    /**
     * Returns these settings with one value changed.
     *
     * @param value the new value; null removes the setting
     */
    public ArchiveSettings with(Setting setting, @Nullable Long value) {
        Map<Setting, Long> all = new HashMap<>(values);
        all.compute(setting, (_, _) -> value);
        MinCopies state = setting == Setting.MIN_COPIES ? MinCopies.DECIDED : minCopies;
        return new ArchiveSettings(stores, all, changedSeconds, state, unknown);
    }

    /** Renames any other store that has the name which a store is to get, as from {@code cold} to {@code cold-lost}. */
    public ArchiveSettings withNameFree(String name, long id) {
        return stores.stream()
                .filter(other -> other.id() != id && other.name().equals(name))
                .findAny()
                .map(other -> with(
                        other.withName(unusedName(name + "-" + other.state().word()))
                                .withNamesake(id)))
                .orElse(this);
    }

    /** Returns these settings with a store that they lack added as active, and named after its place. */
    public ArchiveSettings withKnown(long id, String place, long nowSeconds) {
        return store(id) != null
                ? this
                : with(new KnownStore(id, unusedName(place), place, KnownStore.State.ACTIVE, 0, nowSeconds));
    }

    /** Returns a name that no store has yet, made from the last part of a place. */
    private String unusedName(String place) {
        String last = StorageKinds.withoutOptions(place).replaceAll("/+$", "").replaceAll(".*/", "");
        String plain = last.replaceAll("[^A-Za-z0-9._-]", "-").replaceAll("^[._-]+", "");
        String base = plain.isEmpty() ? "store" : plain.substring(0, Math.min(plain.length(), 28));
        String name = base;
        for (int number = 2; findStore(name) != null; number++) {
            name = base + "-" + number;
        }
        return name;
    }

    /** Reads the settings from the volume. Returns {@link #NONE} if it has none, or if the caller is not root. */
    public static ArchiveSettings read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return parse(root.record(FileFacts.ARCHIVE_SETTINGS));
        }
    }

    /** Parses the root directory's attribute {@link FileFacts#ARCHIVE_SETTINGS}; null gives {@link #NONE}. */
    public static ArchiveSettings parse(@Nullable String text) throws FsException {
        try {
            return text == null ? NONE : decode(text.getBytes(UTF_8));
        } catch (IllegalArgumentException e) {
            throw new FsException(
                    Errno.EINVAL,
                    "the archive settings of the volume cannot be read: " + e.getMessage(),
                    new Advice("use the version of ScoutFS that wrote them; or remove the attribute "
                            + FileFacts.ARCHIVE_SETTINGS + " of the root directory, and add the stores again"));
        }
    }

    /**
     * Changes the settings of a volume, durably. It writes nothing if they stay the same. If another process has
     * changed them since they were read, the change is computed again.
     *
     * @return the settings after the change
     */
    public static ArchiveSettings change(Volume volume, HostClock clock, Change change) throws FsException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
                String former = root.record(FileFacts.ARCHIVE_SETTINGS);
                ArchiveSettings present = parse(former);
                ArchiveSettings next = change.apply(present);
                if (next.equals(present)) {
                    return present;
                }
                long seconds = Math.max(
                        Math.max(present.changedSeconds, next.changedSeconds) + 1,
                        clock.wallTime().seconds());
                byte[] text =
                        new ArchiveSettings(next.stores, next.values, seconds, next.minCopies, next.unknown).encode();
                if (next.stores.size() > MAX_STORES || text.length > MAX_BYTES) {
                    throw new FsException(
                            Errno.E2BIG,
                            "a volume can have at most " + MAX_STORES
                                    + " stores, and their names and places must fit into 60 KiB");
                }
                if (root.replaceRecord(
                        new RecordChange(Volume.ROOT, FileFacts.ARCHIVE_SETTINGS, former, new String(text, UTF_8)))) {
                    volume.sync();
                    return decode(text);
                }
            }
        }
        throw new FsException(Errno.EAGAIN, "other processes keep changing the archive settings: try again");
    }

    /** Reads the settings that a store keeps. Returns {@link #NONE} if they are missing or damaged. */
    public static ArchiveSettings read(ArchiveStore store) throws IOException {
        try {
            return ofObject(store.storage().get(OBJECT));
        } catch (NoSuchFileException | ObjectException e) {
            return NONE;
        }
    }

    /** Parses the bytes of a store's {@link #OBJECT}. Returns {@link #NONE} if they are damaged. */
    public static ArchiveSettings ofObject(byte[] text) {
        try {
            return decode(text);
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }

    /**
     * Writes the present settings of a volume into one of its stores, unless it has them already. It throws rather than
     * shorten the past of the store without a confirmation: see {@link KeepPast}. It compares again after the write,
     * which may have hung and then replaced the newer settings of another process.
     */
    public static void copy(Volume volume, ArchiveStore store) throws FsException, IOException {
        ArchiveSettings stored = read(store);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ArchiveSettings present = read(volume);
            if (present.stores.isEmpty() || present.equals(stored)) {
                return;
            }
            store.check(Need.WRITE);
            KeepPast.requireReplaceable(stored, present);
            store.storage().put(OBJECT, present.encode());
            stored = present;
        }
    }

    /**
     * Gives a volume the keep-past of these settings, which a store has, if that is longer than its own. The volume may
     * have missed that change, and prune would delete what the store was meant to keep.
     */
    public void extendPastOf(Volume volume, HostClock clock, AgentLog log) throws FsException {
        long longer = KeepPast.decided(this);
        long own = read(volume).value(Setting.KEEP_PAST);
        if (own < longer) {
            change(
                    volume,
                    clock,
                    present -> present.with(Setting.KEEP_PAST, Math.max(longer, present.value(Setting.KEEP_PAST))));
            log.problem("keep-past is raised from " + TimeSpan.inWords(own) + " to " + TimeSpan.inWords(longer)
                    + ", as a store has it: the volume may have missed that change. Check the other settings"
                    + " with 'scoutfs archive settings'");
        }
    }

    byte[] encode() {
        Fields fields = new Fields()
                .with(
                        UNUSABLE,
                        unusable().stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining(" ")))
                .with(CHANGED, changedSeconds)
                .withList(
                        STORE,
                        stores.stream()
                                .map(store -> store.encode() + unknown.words.getOrDefault(store.id(), ""))
                                .toList());
        new TreeMap<>(values).forEach((setting, value) -> fields.with(setting.word(), value));
        if (minCopies != MinCopies.EARLIER) {
            fields.with(MIN_COPIES_STATE, minCopies.name().toLowerCase(Locale.ROOT));
        }
        new TreeMap<>(unknown.lines).forEach(fields::with);
        return fields.encode();
    }

    private static ArchiveSettings decode(byte[] text) {
        Fields fields = Fields.decode(text);
        Map<String, String> unknownLines = fields.all();
        unknownLines.keySet().removeAll(Set.of(UNUSABLE, CHANGED, MIN_COPIES_STATE));
        Map<Setting, Long> values = new HashMap<>();
        for (Setting setting : Setting.values()) {
            if (unknownLines.remove(setting.word()) != null) {
                values.put(setting, fields.number(setting.word()));
            }
        }
        List<KnownStore> stores = new ArrayList<>();
        Map<Long, String> unknownWords = new HashMap<>();
        for (String line : fields.list(STORE)) {
            unknownLines.remove(STORE + "." + stores.size());
            stores.add(KnownStore.decode(line));
            unknownWords.put(stores.getLast().id(), KnownStore.unknownWords(line));
        }
        unknownWords.values().removeIf(String::isEmpty);
        return new ArchiveSettings(
                stores,
                values,
                fields.number(CHANGED),
                fields.has(MIN_COPIES_STATE)
                        ? MinCopies.valueOf(fields.text(MIN_COPIES_STATE).toUpperCase(Locale.ROOT))
                        : values.containsKey(Setting.MIN_COPIES) ? MinCopies.DECIDED : MinCopies.EARLIER,
                new Unknown(Map.copyOf(unknownLines), Map.copyOf(unknownWords)));
    }
}
