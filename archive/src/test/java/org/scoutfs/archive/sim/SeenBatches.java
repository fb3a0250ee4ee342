package org.scoutfs.archive.sim;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.format.Marks;

/** Follows the batches that processes give to movers, by the marks that they write. */
final class SeenBatches {
    private static final String ORDER = Marks.PLAIN + "order.";
    private static final String REPLY = Marks.PLAIN + "reply.";
    private static final Map<String, Event> DONE = Map.of(
            "copy",
            Event.BATCH_COPIED,
            "stage",
            Event.BATCH_STAGED,
            "verify",
            Event.BATCH_VERIFIED,
            "release",
            Event.BATCH_RELEASED);

    /** All files that were in a batch. */
    final Set<Long> given = new HashSet<>();

    private final World world;
    private final SequencedMap<String, Open> open = new LinkedHashMap<>();

    /** A batch with files, to which its mover has not given the last reply. */
    record Open(ProcessLife giver, int mover, String job, List<Long> inos) {
        boolean isAt(Machine machine) {
            return machine.volume().ident().hashCode() == mover;
        }
    }

    SeenBatches(World world) {
        this.world = world;
    }

    void see(ProcessLife process, AttributeChange change) {
        String name = change.name();
        String value = change.value();
        if (name.startsWith(ORDER) || name.startsWith(REPLY)) {
            world.say(process.machine + ": " + name.substring(Marks.PLAIN.length()) + " " + value);
        }
        String key = name.substring(name.lastIndexOf('.') + 1);
        if (name.startsWith(ORDER) && value != null && value.contains(":")) {
            List<String> words = List.of(value.split(" ", -1));
            List<Long> inos = words.stream()
                    .skip(2)
                    .map(word -> Long.parseLong(word.replaceAll(":.*", ""), Character.MAX_RADIX))
                    .toList();
            open.put(
                    key,
                    new Open(process, (int) (Long.parseUnsignedLong(key) >>> Integer.SIZE), words.getFirst(), inos));
            given.addAll(inos);
        } else if (name.startsWith(REPLY) && (value == null || !value.startsWith("working"))) {
            Open batch = open.remove(key);
            if (batch != null && value != null && value.matches("done .+")) {
                world.count(DONE.get(batch.job));
            }
        }
    }

    /** Returns the latest open batch of a job whose giver is alive; null if there is none. */
    @Nullable
    Open latest(String job) {
        return open.reversed().values().stream()
                .filter(batch -> batch.job.equals(job) && !batch.giver.isEnded())
                .findFirst()
                .orElse(null);
    }
}
