package org.scoutfs.app.scrub;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.upkeep.ContentsScrub;
import org.scoutfs.check.ScrubPlace;
import org.scoutfs.check.VolumeScrub;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** What can be read piece by piece, and gone on with after an interruption. One thread. */
interface Scrub {
    /** What came of a piece, and where the next one is: null after the last. Not settled: it changed too fast. */
    record Piece(@Nullable String place, List<String> problems, boolean settled) {}

    /** @param place as a piece before has named it; anything else is the beginning */
    Piece read(String place) throws FsException, IOException, InterruptedException;

    /** Of the metadata device of a volume. */
    static Scrub of(VolumeScrub scrub) {
        return place -> {
            ScrubPlace at = ScrubPlace.parse(place);
            VolumeScrub.Piece piece = scrub.read(at == null || at.isDone() ? ScrubPlace.START : at);
            return new Piece(piece.next().isDone() ? null : piece.next().toString(), piece.problems(), piece.settled());
        };
    }

    /** Of contents of files, in the order of their last changes. */
    static Scrub of(ContentsScrub files) {
        return place -> {
            String[] words = place.matches("\\d{1,18} \\d{1,18}") ? place.split(" ") : new String[] {"0", "0"};
            List<String> problems = new ArrayList<>();
            SeqEntry next = files.next(new SeqEntry(Long.parseLong(words[0]), Long.parseLong(words[1])), problems);
            return new Piece(next == null ? null : next.seq() + " " + next.ino(), problems, true);
        };
    }
}
