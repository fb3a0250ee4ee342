package org.scoutfs.bulk;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.IndexMark.Kind;
import org.scoutfs.format.PinLimits;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Changes the marks of one file, which is in use, for one user (docs/dev/archive-store.md#marks). Checks no rights.
 * Each mark is a transaction of its own, so their order is such that an agent can finish what a crash cuts short.
 */
final class UserMarks {
    private static final String RECORDS = "scoutfs.hide.archive";
    private static final String ARCHIVED = " archived=";
    private static final Pattern SECONDS = Pattern.compile("\\d{1,18}\\b");

    private final Vfs vfs;
    private final long uid;
    private final FileFacts before;
    private final Map<String, String> attributes;

    UserMarks(Vfs vfs, long uid, FileFacts file) {
        this.vfs = vfs;
        this.uid = uid;
        this.before = file;
        this.attributes = new HashMap<>(file.attributes());
    }

    /** With the changes. */
    FileFacts facts() {
        return new FileFacts(before.stat(), before.version(), before.metaSeq(), before.ctime(), attributes, List.of());
    }

    boolean isChanged() {
        return !attributes.equals(before.attributes());
    }

    void stage() throws FsException {
        boolean offline = before.stat().offlineBlocks() > 0;
        cancel(Kind.RELEASE, offline);
        if (offline) {
            remove(FailureMark.NAME);
            if (before.marks(Kind.STAGE).stream().noneMatch(mark -> mark.high() == uid)) {
                set(new IndexMark(Kind.STAGE, uid, archivedSeconds()).name(), "");
            }
        }
    }

    /** Files that were archived together are neighbours in the store. */
    private long archivedSeconds() {
        long latest = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            String record = attribute.getValue();
            int word = attribute.getKey().startsWith(RECORDS) ? record.indexOf(ARCHIVED) : -1;
            Matcher time = word < 0 ? null : SECONDS.matcher(record).region(word + ARCHIVED.length(), record.length());
            if (time != null && time.lookingAt()) {
                latest = Math.max(latest, Long.parseLong(time.group()));
            }
        }
        return latest;
    }

    /** @throws FsException EBUSY if it is pinned */
    void release(long nowSeconds) throws FsException {
        if (before.marks(Kind.PIN).stream().anyMatch(pin -> pin.high() > nowSeconds)) {
            throw new FsException(Errno.EBUSY);
        }
        cancel(Kind.STAGE, false);
        if (before.stat().onlineBlocks() > 0) {
            remove(FailureMark.NAME);
            set(new IndexMark(Kind.RELEASE, uid, 0).name(), "");
        }
    }

    void cancel(Kind requests, boolean ofAllUsers) throws FsException {
        for (IndexMark mark : before.marks(requests)) {
            if (ofAllUsers || mark.high() == uid) {
                remove(mark.name());
            }
        }
    }

    /** What {@link #pin} adds to the user's total; below 0 if a pinned file has shrunk. */
    long bytesToPin() {
        String counted = attributes.getOrDefault(PinLimits.totalMark(uid), "");
        return before.stat().size() - (counted.matches("\\d{1,18}") ? Long.parseLong(counted) : 0);
    }

    boolean isPinned() {
        return before.marks(Kind.PIN).stream().anyMatch(pin -> pin.low() == uid);
    }

    /** Replaces the user's earlier pin. */
    void pin(long untilSeconds) throws FsException {
        IndexMark pin = new IndexMark(Kind.PIN, untilSeconds, uid);
        set(pin.name(), "");
        set(PinLimits.totalMark(uid), Long.toString(before.stat().size()));
        for (IndexMark earlier : before.marks(Kind.PIN)) {
            if (earlier.low() == uid && !earlier.equals(pin)) {
                remove(earlier.name());
            }
        }
        remove(FailureMark.NAME);
        stage();
    }

    void unpin(boolean ofAllUsers) throws FsException {
        remove(PinLimits.totalMark(uid));
        for (IndexMark pin : before.marks(Kind.PIN)) {
            if (ofAllUsers || pin.low() == uid) {
                remove(PinLimits.totalMark(pin.low()));
                remove(pin.name());
            }
        }
        if (FailureMark.parse(attributes.get(FailureMark.NAME)) == FailureMark.PINNED && isChanged()) {
            remove(FailureMark.NAME);
        }
    }

    private void set(String name, String value) throws FsException {
        if (!value.equals(attributes.get(name))) {
            new AttributeChange(before.ino(), name, value).apply(vfs, SimpleCredentials.root());
            attributes.put(name, value);
        }
    }

    private void remove(String name) throws FsException {
        if (attributes.containsKey(name)) {
            AttributeChange.remove(before.ino(), name).apply(vfs, SimpleCredentials.root());
            attributes.remove(name);
        }
    }
}
