package org.scoutfs.archive.volume;

import org.scoutfs.error.FsException;

/** The agent's end of a mount's mailbox (spec/interfaces/ioctl-semantics.md#mailbox). */
public interface AgentMailbox {
    /**
     * Returns the next question with its ticket and asker; empty if there is none. Always call it on the same platform
     * thread.
     *
     * @param hasRoom if false, takes no question and only shows the mount that the agent is running
     * @throws FsException ENOTTY if the mount has no mailbox
     */
    byte[] take(boolean hasRoom) throws FsException;

    /** Sends the answer to the question with this ticket. Any thread may call it. */
    void answer(long ticket, byte[] answer) throws FsException;
}
