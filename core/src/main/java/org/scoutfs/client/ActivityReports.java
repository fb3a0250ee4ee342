package org.scoutfs.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Supplier;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.scoutfs.counter.Counter;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.ActivityPart;
import org.scoutfs.format.wire.ActivityQuestion;

/**
 * What mounts tell each other of what they do, or of their file locks, by way of their leader
 * (spec/cluster/requests.md#activity). A message has room for a kilobyte, so a report is compressed and fetched in
 * parts. Safe for all threads.
 */
final class ActivityReports {
    private static final int KEPT = 4;
    private static final int MAX_PACKED_BYTES = 1 << 20;
    private static final int MAX_BYTES = 1 << 22;

    private record Report(long number, byte[] packed) {}

    /** Asks a mount for a part. */
    @FunctionalInterface
    interface Question {
        ActivityPart ask(ActivityQuestion question) throws FsException;
    }

    private volatile Supplier<String> source = () -> "";

    /** The last ones: more than one host may ask. */
    @GuardedBy("this")
    private final Deque<Report> reports = new ArrayDeque<>();

    @GuardedBy("this")
    private long lastNumber;

    void setSource(Supplier<String> text) {
        source = text;
    }

    /** @throws FsException ENOENT if the report is not kept any more */
    ActivityPart answer(ActivityQuestion question) throws FsException {
        Report report = question.report() == 0 ? add(pack(source.get())) : find(question.report());
        int length = report.packed().length;
        if (question.offset() < 0 || question.offset() > length) {
            throw new FsException(Errno.EINVAL, "a report of " + length + " bytes has no part at " + question.offset());
        }
        int from = (int) question.offset();
        int to = Math.min(length, from + ActivityPart.MOST_BYTES);
        return new ActivityPart(report.number(), length, Arrays.copyOfRange(report.packed(), from, to));
    }

    private synchronized Report add(byte[] packed) {
        Report report = new Report(++lastNumber, packed);
        reports.addLast(report);
        if (reports.size() > KEPT) {
            reports.removeFirst();
        }
        return report;
    }

    private synchronized Report find(long number) throws FsException {
        for (Report report : reports) {
            if (report.number() == number) {
                return report;
            }
        }
        throw new FsException(Errno.ENOENT, "there is no report " + number + " any more");
    }

    /**
     * A new report of a mount.
     *
     * @param damaged counts reports that cannot be read
     */
    static String fetch(long rid, Counter damaged, Question question) throws FsException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        ActivityPart part = question.ask(new ActivityQuestion(rid, 0, 0));
        packed.writeBytes(part.bytes());
        while (packed.size() < part.total()) {
            if (part.bytes().length == 0 || part.total() > MAX_PACKED_BYTES) {
                damaged.increment();
                throw new FsException(Errno.EIO, "a mount says that its report has " + part.total() + " bytes");
            }
            part = question.ask(new ActivityQuestion(rid, part.report(), packed.size()));
            packed.writeBytes(part.bytes());
        }
        return unpack(packed.toByteArray(), damaged);
    }

    static byte[] pack(String text) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return packed.toByteArray();
    }

    private static String unpack(byte[] packed, Counter damaged) throws FsException {
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(packed))) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        } catch (IOException e) {
            damaged.increment();
            throw new FsException(Errno.EIO, "a report of a mount is damaged: " + e.getMessage(), e);
        }
    }
}
