package org.scoutfs.app.scrub;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.upkeep.ContentsScrub;
import org.scoutfs.check.ScrubPlace;
import org.scoutfs.check.VolumeScrub;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Pace;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * What can be read piece by piece, and gone on with after an interruption. One thread.
 *
 * @param readBytes by this process
 * @param totalBytes about how many there are; 0 if nobody knows
 * @param rest leaves the devices to others for a while
 */
record Scrub(Reader reader, LongSupplier readBytes, long totalBytes, Rest rest) {
    /** What came of a piece, and where the next one is: null after the last. Not settled: it changed too fast. */
    record Piece(@Nullable String place, List<String> problems, boolean settled) {}

    /** Reads one piece. */
    interface Reader {
        /** @param place as a piece before has named it; anything else is the beginning */
        Piece read(String place) throws FsException, IOException, InterruptedException;
    }

    /** A pause. */
    interface Rest {
        void take() throws InterruptedException;
    }

    /** Of the metadata device of a volume. */
    static Scrub of(VolumeScrub scrub) {
        Reader reader = place -> {
            ScrubPlace at = ScrubPlace.parse(place);
            VolumeScrub.Piece piece = scrub.read(at == null || at.isDone() ? ScrubPlace.START : at);
            String next = piece.next().isDone() ? null : piece.next().toString();
            return new Piece(next, piece.problems(), piece.settled());
        };
        return new Scrub(reader, scrub::readBytes, scrub.usedBytes(), scrub::rest);
    }

    /** Of contents of files, in the order of their last changes. */
    static Scrub of(ContentsScrub files, Pace pace) {
        Reader reader = place -> {
            List<String> problems = new ArrayList<>();
            SeqEntry next = files.next(parse(place), problems);
            return new Piece(next == null ? null : next.seq() + " " + next.ino(), problems, true);
        };
        return new Scrub(reader, pace::bytes, 0, pace::rest);
    }

    private static SeqEntry parse(String place) {
        String[] words = place.matches("\\d{1,18} \\d{1,18}") ? place.split(" ") : new String[] {"0", "0"};
        return new SeqEntry(Long.parseLong(words[0]), Long.parseLong(words[1]));
    }
}
