package org.scoutfs.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.format.wire.Command;

/**
 * The network lets exactly those payloads through that their decoders take. Input: a byte for command and direction,
 * then the payload.
 */
final class PayloadsTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return Stream.of(Command.values())
                .flatMap(command -> Stream.of(Message.request(command), Message.response(command)))
                .map(message -> ByteBuffer.allocate(1 + message.payload().length)
                        .put((byte) (message.command().number() * 2 + (message.isResponse() ? 1 : 0)))
                        .put(message.payload())
                        .array())
                .toList();
    }

    @Override
    public boolean run(byte[] input) {
        if (input.length == 0) {
            return false;
        }
        Command command = Command.of((input[0] & 0xff) / 2 % Command.COUNT);
        byte[] payload = Arrays.copyOfRange(input, 1, input.length);
        Message message = new Message(command, (input[0] & 1) != 0, payload);
        boolean passes = message.isResponse() ? command.validResponse(payload) : command.validRequest(payload);
        byte[] recoded = message.recoded();
        if (passes != (recoded != null)) {
            throw new AssertionError(message + (passes ? " passes, but cannot be decoded" : " is valid, but refused"));
        }
        if (passes && !Arrays.equals(message.with(recoded).recoded(), recoded)) {
            throw new AssertionError(message + " changes on its way");
        }
        return passes;
    }
}
