package org.scoutfs.tape.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.scoutfs.tape.device.Failing.assertFails;
import static org.scoutfs.tape.device.Script.data;
import static org.scoutfs.tape.device.Script.good;
import static org.scoutfs.tape.device.Script.sense;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.scoutfs.tape.device.Script.Reply;
import org.scoutfs.tape.device.TapeException.Kind;

/** What a changer makes of answers that no emulator gives. */
class ChangerTest {
    /** Slots 0x1000 and 0x1001, and nothing else. */
    private static final String ADDRESSES = "17000000 1d12 00000000 10000002 00000000 00000000 0000";

    private final Script script = new Script();
    private final Changer changer = new Changer(script, script);

    /** Announces two slots. */
    private static String status(String... descriptors) {
        return "10000002 00000068 02800030 00000060" + String.join("", descriptors);
    }

    private static String slot(int address, String barcode) {
        return "%04x0900 00000000 00000000".formatted(address)
                + HexFormat.of().formatHex("%-32s".formatted(barcode).getBytes(StandardCharsets.US_ASCII))
                + "00000000";
    }

    @Test
    void goesOnWhereAnAnswerWasCutOff() throws IOException {
        script.answer(
                sense(6, 0x2801),
                good(),
                data(ADDRESSES),
                data(status(slot(0x1000, "A\033[2J\n1"), "1001")),
                data(status(slot(0x1001, "CLNU01L1"))));
        assertThat(changer.elements())
                .extracting(Element::barcode, Element::cleaning)
                .containsExactly(tuple("A?[2J?1", false), tuple("CLNU01L1", true));
        assertThat(script.sent).last().asString().startsWith("b81210010001");
    }

    @Test
    void refusesAnswersThatMakeNoProgress() {
        Reply first = data(status(slot(0x1000, "A")));
        for (Reply second : List.of(first, data(status()), data(status(slot(0x1002, "B"))), data("00"))) {
            script.answer(good(), data(ADDRESSES), first, second);
            assertFails(Kind.BAD_ANSWER, changer::elements);
        }
    }

    @Test
    void doesNotMoveAfterTheDoorWasOpen() {
        script.answer(data(ADDRESSES), sense(6, 0x2800));
        assertFails(Kind.POSITION_LOST, () -> changer.move(0x1000, 0x1001));
        assertThat(script.sent).hasSize(2).last().isEqualTo("a50000001000100100000000");
    }

    @Test
    void matchesOnlyWholeAndUniqueSerialNumbers() {
        Identity identity = new Identity(Identity.Type.DRIVE, "IBM", "ULT3580-TD9-LONG", "1", "123");
        for (String name : List.of("123", "IBM     ULT3580-TD9     123", "IBM     ULT3580-TD9-LONG123")) {
            assertThat(Changer.elementOf(identity, List.of(drive("IBM 9123"), drive(""), drive(name))))
                    .contains(drive(name));
        }
        assertThat(Changer.elementOf(identity, List.of(drive("123"), drive("123"))))
                .isEmpty();
    }

    private static Element drive(String identifier) {
        return new Element(Element.Type.DRIVE, 1, false, true, false, "", false, Element.NOWHERE, identifier);
    }

    @Test
    void damagedAnswersGiveOnlyTapeExceptions() throws IOException {
        long seed = Long.getLong("scoutfs.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        int refused = 0;
        for (int round = 0; round < 2000; round++) {
            script.answer(
                    good(), damaged(random, ADDRESSES), damaged(random, status(slot(0x1000, "A"), slot(0x1001, "B"))));
            try {
                changer.elements();
            } catch (TapeException e) {
                assertThat(e.kind()).isEqualTo(Kind.BAD_ANSWER);
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 1900);
    }

    private static Reply damaged(Random random, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        if (random.nextBoolean()) {
            bytes[random.nextInt(20)] = (byte) random.nextInt();
        }
        return data(bytes);
    }
}
