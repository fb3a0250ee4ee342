package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.volume.AgentMailbox;
import org.scoutfs.host.Host;

class MailboxThreadTest {
    @Test
    void oneThreadServesAllSessionsAndPollsBetweenThem() throws Exception {
        BlockingQueue<Thread> polls = new LinkedBlockingQueue<>();
        BlockingQueue<Thread> sessions = new LinkedBlockingQueue<>();
        AgentMailbox mailbox = new AgentMailbox() {
            @Override
            public byte[] take(boolean hasRoom) {
                polls.add(Thread.currentThread());
                return new byte[0];
            }

            @Override
            public void answer(long ticket, byte[] answer) {}
        };
        try (Host host = Host.system();
                MailboxThread asked = new MailboxThread(host, () -> false)) {
            asked.run(mailbox, () -> sessions.add(Thread.currentThread()));
            Thread first = sessions.take();
            assertThat(polls.take()).isSameAs(first);

            asked.run(mailbox, () -> sessions.add(Thread.currentThread()));

            assertThat(sessions.take()).isSameAs(first);
        }
    }
}
