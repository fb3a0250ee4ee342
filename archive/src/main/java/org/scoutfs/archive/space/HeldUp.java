package org.scoutfs.archive.space;

import java.util.Objects;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;

/**
 * The mark of the root directory in which the agent that releases says that files which are due stay online for lack of
 * {@link LastingCopies}. It holds only for the settings under which it was written, so it ends with their next change,
 * also if no agent runs.
 */
public final class HeldUp {
    private static final String NAME = Marks.PLAIN + "held-up";

    private HeldUp() {}

    /** Returns the reason with its remedy; empty if no release is held up. */
    public static String read(Volume volume, ArchiveSettings settings) throws FsException {
        String mark = volume.rootMarks(NAME).getOrDefault(NAME, "");
        return mark.startsWith(prefix(settings))
                ? mark.substring(prefix(settings).length())
                : "";
    }

    /** Sets the mark, or removes it if the reason is empty. It writes nothing if the mark stays the same. */
    public static void write(Volume volume, ArchiveSettings settings, String reason) throws FsException {
        String mark = reason.isEmpty() ? null : prefix(settings) + reason;
        if (!Objects.equals(mark, volume.rootMarks(NAME).get(NAME))) {
            volume.setRootMark(NAME, mark);
        }
    }

    private static String prefix(ArchiveSettings settings) {
        return settings.changedSeconds() + " ";
    }
}
