package org.scoutfs.app.usercommands;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.ShownText;

/** The archive state of one file, as it is shown to users: whether it is online, and which copies it has. */
public record FileState(String path, FileFacts facts) implements Row {
    public static final String HEADING = line("STATE", "COPIES", "SIZE", "FILE");

    private static final String SUM_OF_NOTHING = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT);

    private static String line(String state, String copies, String size, String file) {
        return String.format(Locale.ROOT, "%-8s %6s %11s  %s\n", state, copies, size, file);
    }

    static String time(long unixSeconds) {
        return LocalTimes.text(unixSeconds, TIME);
    }

    boolean hasOfflineBlocks() {
        return facts.stat().offlineBlocks() > 0;
    }

    boolean hasOnlineBlocks() {
        return facts.stat().onlineBlocks() > 0;
    }

    boolean isRequested(IndexMark.Kind kind) {
        return !facts.marks(kind).isEmpty();
    }

    String state() {
        return state(copies());
    }

    private String state(long copies) {
        if (!hasOfflineBlocks()) {
            return copies > 0 ? "archived" : "online";
        }
        return isRequested(IndexMark.Kind.STAGE) ? "staging" : hasOnlineBlocks() ? "partial" : "offline";
    }

    /** Returns the number of usable copies of the file's current contents. */
    long copies() {
        return FileStatus.seenByUser(facts).copies().size();
    }

    /** Returns the SHA-256 of the file's current contents; empty if it is not known. */
    public String sha256() {
        return ArchiveRecord.copies(facts).stream()
                .map(ArchiveRecord::sha256)
                .filter(sum -> !sum.isEmpty())
                .findFirst()
                .orElse(facts.stat().size() == 0 ? SUM_OF_NOTHING : "");
    }

    /**
     * Returns why the last request for the file was given up; null if none was, or if the file has since reached the
     * requested state.
     */
    @Nullable
    FailureMark failure() {
        FailureMark failure = FailureMark.parse(facts.attribute(FailureMark.NAME));
        boolean holds = switch (failure) {
            case null -> false;
            case LOST, TOO_LARGE, STAGE_REFUSED -> hasOfflineBlocks();
            case PIN_TOO_LARGE -> true;
            default -> hasOnlineBlocks();
        };
        return holds ? failure : null;
    }

    /** Returns the Unix time at which the last pin of any user ends; 0 if the file is not pinned. */
    private long pinnedUntil() {
        long now = Instant.now().getEpochSecond();
        return facts.marks(IndexMark.Kind.PIN).stream()
                .mapToLong(IndexMark::high)
                .filter(until -> until > now)
                .max()
                .orElse(0);
    }

    private String problem() {
        FailureMark failure = failure();
        if (failure != null) {
            return failure.text();
        }
        FileStatus status = FileStatus.seenByUser(facts);
        if (status.isStranded()) {
            return "only in a store that the volume no longer uses";
        }
        if (status.hasWrongSum()) {
            return (copies() == 0 ? "not archived: " : "") + "its SHA-256 is not that in " + FileFacts.GIVEN_SUM;
        }
        return status.hasDamagedCopy() ? "a copy is damaged" : "";
    }

    @Override
    public String text() {
        List<String> notes = new ArrayList<>();
        if (pinnedUntil() != 0) {
            int user = (int) facts.marks(IndexMark.Kind.PIN).getLast().low();
            notes.add("pinned until " + time(pinnedUntil()) + " by " + Accounts.USERS.name(user));
        }
        if (isRequested(IndexMark.Kind.RELEASE)) {
            notes.add("release requested");
        }
        String problem = problem();
        if (!problem.isEmpty()) {
            notes.add(problem);
        }
        long copies = copies();
        return line(
                state(copies),
                Long.toString(copies),
                ByteSizes.humanSpaced(facts.stat().size()),
                ShownText.of(path + (notes.isEmpty() ? "" : "  (" + String.join("; ", notes) + ")")));
    }

    /** Returns the line that sha256sum would print for the file. */
    public String sumLine() {
        String escaped = path.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
        return (escaped.equals(path) ? "" : "\\") + sha256() + "  " + escaped + "\n";
    }

    @Override
    public void fields(FieldSink to) {
        to.text("path", path);
        to.text("state", state());
        to.unsigned("copies", copies());
        to.unsigned("size", facts.stat().size());
        to.flag("release_requested", isRequested(IndexMark.Kind.RELEASE));
        if (pinnedUntil() != 0) {
            to.signed("pinned_until", pinnedUntil());
        }
        if (!sha256().isEmpty()) {
            to.text("sha256", sha256());
        }
        if (!problem().isEmpty()) {
            to.text("problem", problem());
        }
    }
}
