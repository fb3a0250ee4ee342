package org.scoutfs.archive.volume;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.MailboxStep;

/** The mailbox of a {@link MountedVolume}. */
final class MountedMailbox implements AgentMailbox {
    private final IoctlFile root;
    private final MemorySegment letter = Arena.ofAuto().allocate(MailboxStep.MAX_LETTER_BYTES);

    MountedMailbox(IoctlFile root) {
        this.root = root;
    }

    @Override
    public byte[] take(boolean hasRoom) throws FsException {
        int length = root.mailbox(MailboxStep.TAKE, 0, MemorySegment.NULL, hasRoom ? letter : MemorySegment.NULL);
        return letter.asSlice(0, length).toArray(JAVA_BYTE);
    }

    @Override
    public void answer(long ticket, byte[] answer) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            root.mailbox(MailboxStep.ANSWER, ticket, arena.allocateFrom(JAVA_BYTE, answer), MemorySegment.NULL);
        }
    }
}
