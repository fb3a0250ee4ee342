package org.scoutfs.archive.hosts;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files that one mover is given for one job. An empty batch only asks whether the mover accepts that job. */
public record Batch(Job job, List<Entry> files) {
    /**
     * The maximum number of files in a batch. This many entries always fit into an attribute, however large their
     * numbers are.
     */
    static final int MAX_FILES = 2048;

    private static final int RADIX = Character.MAX_RADIX;

    /**
     * A file of a batch.
     *
     * @param tag a value that the job defines, such as the data version; the mover skips the file if it finds a
     *     different value
     */
    public record Entry(long ino, long tag) {}

    public List<Long> inos() {
        return files.stream().map(Entry::ino).toList();
    }

    /** Returns the tags by inode number. */
    public Map<Long, Long> tags() {
        return files.stream().collect(Collectors.toMap(Entry::ino, Entry::tag, (first, _) -> first));
    }

    String text() {
        StringBuilder text = new StringBuilder(job.kind().name().toLowerCase(Locale.ROOT));
        text.append(' ').append(HexFormat.of().toHexDigits(job.store()));
        for (Entry file : files) {
            text.append(' ').append(Long.toUnsignedString(file.ino, RADIX));
            text.append(':').append(Long.toUnsignedString(file.tag, RADIX));
        }
        return text.toString();
    }

    /** Parses the text of a batch. Returns null if this version of ScoutFS cannot read it. */
    static @Nullable Batch parse(String text) {
        String[] words = text.split(" ", -1);
        try {
            Job job = new Job(
                    Job.Kind.valueOf(words[0].toUpperCase(Locale.ROOT)), HexFormat.fromHexDigitsToLong(words[1]));
            List<Entry> files = new ArrayList<>();
            for (int i = 2; i < words.length; i++) {
                String[] numbers = words[i].split(":", -1);
                files.add(new Entry(
                        Long.parseUnsignedLong(numbers[0], RADIX), Long.parseUnsignedLong(numbers[1], RADIX)));
            }
            return new Batch(job, files);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            return null;
        }
    }
}
