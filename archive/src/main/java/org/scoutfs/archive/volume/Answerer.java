package org.scoutfs.archive.volume;

import java.io.IOException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.ioctl.MailboxStep;

/** Answers one kind of question. Several threads call it, but only one at a time for each user. */
public interface Answerer {
    int MAX_ANSWER_BYTES = MailboxStep.MAX_ANSWER_BYTES - 1;

    /**
     * Returns the name by which commands ask this kind of question. A new layout of the question or answer needs a new
     * name.
     */
    String kind();

    /**
     * Answers one question.
     *
     * @return at most {@link #MAX_ANSWER_BYTES} bytes
     * @throws Refusal if the asker should get its errno and text. Other failures may name stores and other users'
     *     files, so they go to the agent's log, and the asker gets EIO.
     */
    byte[] answer(Asker asker, byte[] question) throws FsException, IOException;

    /** A failure whose text is meant for the asker. */
    final class Refusal extends FsException {
        private static final long serialVersionUID = 1L;

        public Refusal(Errno errno, String message) {
            super(errno, message);
        }
    }
}
