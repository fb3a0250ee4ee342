package org.scoutfs.archive.ask;

import java.io.IOException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.ioctl.MailboxStep;

/** Answers one kind of question. Called by several threads, but for each user by one at a time. */
public interface Answerer {
    int MAX_ANSWER_BYTES = MailboxStep.MAX_ANSWER_BYTES - 1;

    /** The name under which commands ask. Another layout of question or answer needs another name. */
    String kind();

    /**
     * @return at most {@link #MAX_ANSWER_BYTES}
     * @throws Refusal the asker gets its errno and text. Other failures may name stores and files of others: they go to
     *     the agent's log, and the asker gets EIO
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
