package org.scoutfs.archive.agent;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * The result of a search for the released files whose contents are only in stores that the volume no longer uses. It is
 * kept in a mark on the root directory, so that the next agent can resume the search.
 *
 * @param stores a hash that identifies the set of these stores
 * @param next where the search resumes; null if it is complete
 * @param first the inode numbers of the first files that were found
 */
public record StrandedFiles(String stores, @Nullable SeqEntry next, long count, List<Long> first) {
    static final int MAX_NAMED = 100;

    private static final String NAME = Marks.PLAIN + "stranded";
    private static final Pattern TEXT =
            Pattern.compile("(\\S+) (?:done|(\\d{1,18})\\.(\\d{1,18})) (\\d{1,18})((?: \\d{1,18})*+)");

    /**
     * Returns the stored result, or an empty one at the start position if the search has not begun. Returns null if all
     * stores of the volume are usable.
     */
    public static @Nullable StrandedFiles read(Volume volume, ArchiveSettings settings) throws FsException {
        List<KnownStore> unused = settings.stores().stream()
                .filter(store -> !store.state().isUsable())
                .toList();
        if (unused.isEmpty()) {
            return null;
        }
        // The hash includes when each store went out of use, so that the search starts again if a store comes back,
        // gets more files, and is left out again.
        String stores = Long.toHexString(unused.stream()
                .mapToLong(store -> store.id() + store.sinceSeconds())
                .reduce(0, (a, b) -> a ^ b));
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            Matcher words = TEXT.matcher(Objects.requireNonNullElse(root.record(NAME), ""));
            if (!words.matches() || !words.group(1).equals(stores)) {
                return start(stores);
            }
            return new StrandedFiles(
                    stores,
                    words.group(2) == null
                            ? null
                            : new SeqEntry(Long.parseLong(words.group(2)), Long.parseLong(words.group(3))),
                    Long.parseLong(words.group(4)),
                    Stream.of(words.group(5).split(" "))
                            .filter(word -> !word.isEmpty())
                            .map(Long::valueOf)
                            .toList());
        }
    }

    /**
     * Returns whether files may be lost that the search has not found yet. A retired store does not count, because the
     * other stores have got all that it had.
     */
    public static boolean areUnknown(Volume volume, ArchiveSettings settings) throws FsException {
        if (settings.ids(state -> !state.isUsable() && state != KnownStore.State.RETIRED)
                .isEmpty()) {
            return false;
        }
        StrandedFiles result = read(volume, settings);
        return result != null && result.next != null;
    }

    static StrandedFiles start(String stores) {
        return new StrandedFiles(stores, ChangeIndex.START, 0, List.of());
    }

    /**
     * Returns this result with only some of its first files left. If it has no name for the others any more, the search
     * starts again.
     */
    StrandedFiles withFirst(List<Long> left) {
        long fewer = count - first.size() + left.size();
        return left.isEmpty() && fewer > 0 ? start(stores) : new StrandedFiles(stores, next, fewer, left);
    }

    /**
     * Returns this result with more files added.
     *
     * @param after where the search resumes; null if these were the last files
     */
    StrandedFiles plus(List<Long> found, @Nullable SeqEntry after) {
        return new StrandedFiles(
                stores,
                after,
                count + found.size(),
                Stream.concat(first.stream(), found.stream()).limit(MAX_NAMED).toList());
    }

    void write(Volume volume) throws FsException {
        String text = stores + " " + (next == null ? "done" : next.seq() + "." + next.ino()) + " " + count
                + first.stream().map(ino -> " " + ino).collect(Collectors.joining());
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(NAME, text);
        }
    }
}
