package org.scoutfs.app.mount;

import java.util.List;
import org.scoutfs.ledger.Ledger;

/**
 * How {@code scoutfs restart} asks a daemon for a successor: by words in its ledger, which the command opens through
 * {@code /proc}. So only the daemon's own user can ask, and the answer may come from the successor.
 */
final class RestartRequest {
    private RestartRequest() {}

    /** @param command of the new daemon */
    static void ask(Ledger ledger, List<String> command) {
        ledger.set(Ledger.Text.COMMAND, String.join("\0", command) + "\0");
        ledger.set(Ledger.Word.RESTARTS_ASKED, ledger.get(Ledger.Word.RESTARTS_ANSWERED) + 1);
    }

    static boolean isOpen(Ledger ledger) {
        return ledger.get(Ledger.Word.RESTARTS_ASKED) != ledger.get(Ledger.Word.RESTARTS_ANSWERED);
    }

    static List<String> command(Ledger ledger) {
        List<String> words = List.of(ledger.get(Ledger.Text.COMMAND).split("\0", -1));
        return words.subList(0, words.size() - 1);
    }

    /**
     * Does nothing unless a request is open.
     *
     * @param failure empty if the new daemon serves
     */
    static void answer(Ledger ledger, String failure) {
        if (isOpen(ledger)) {
            ledger.set(Ledger.Text.OUTCOME, failure);
            ledger.set(Ledger.Word.RESTARTS_ANSWERED, ledger.get(Ledger.Word.RESTARTS_ASKED));
        }
    }
}
