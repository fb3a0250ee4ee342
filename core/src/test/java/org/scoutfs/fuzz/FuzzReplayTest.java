package org.scoutfs.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.client.ClientTarget;
import org.scoutfs.format.wire.Command;
import org.scoutfs.server.LeaderTarget;

/** The seeds and past findings of each target, without a fuzzer. */
class FuzzReplayTest {
    /** A seed that is refused would leave the fuzzer at the first check. */
    @ParameterizedTest
    @EnumSource
    void seedsAreAccepted(FuzzTargets target) throws Exception {
        assertThat(target.target.seeds()).isNotEmpty();
        for (byte[] seed : target.target.seeds()) {
            assertThat(target.target.run(seed))
                    .as(HexFormat.of().formatHex(seed))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void findingsStayFixed(FuzzTargets target) throws Exception {
        for (byte[] finding : target.findings()) {
            target.target.run(finding);
        }
    }

    /** The switches of {@link Message} do not compile without a command; this is about its handlers. */
    @Test
    void eachRequestThatIsHandledHasASeed() throws Exception {
        assertRefusesOthers(new LeaderTarget(), LeaderTarget.conversations());
        assertRefusesOthers(new ClientTarget(), ClientTarget.conversations());
    }

    private static void assertRefusesOthers(FuzzTarget target, List<List<Message>> conversations) throws Exception {
        Set<Command> others = EnumSet.allOf(Command.class);
        conversations.stream()
                .flatMap(List::stream)
                .filter(message -> !message.isResponse())
                .forEach(request -> others.remove(request.command()));
        Message greeting = conversations.getFirst().getFirst();
        for (Command command : others) {
            assertThat(target.run(Message.stream(List.of(greeting, Message.request(command)))))
                    .as(
                            "%s is handled: add it to %s.conversations()",
                            command, target.getClass().getSimpleName())
                    .isFalse();
        }
    }
}
