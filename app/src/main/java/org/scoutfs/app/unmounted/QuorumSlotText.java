package org.scoutfs.app.unmounted;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.mount.NewVolume;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** {@code NR,ADDR,PORT} of a quorum slot, with the reference's messages. */
public final class QuorumSlotText {
    /** Describes the option. */
    static final String OPTION =
            "Let the mount with this slot (0 to 14), IPv4 address and port (1 to 65534) be elected."
                    + " Give one slot, or three or more.";

    private static final int PORT_MAX = 65535;
    private static final String EXPECTED = "a slot, the IPv4 address of its host and a port, such as 0,10.0.0.1,42000";

    private QuorumSlotText() {}

    /**
     * Parses the slots of a new configuration.
     *
     * @throws ParameterException for a text that is no slot, for slots that exclude each other, and for exactly two
     */
    public static List<QuorumSlot> parseAll(CommandLine line, List<String> texts) {
        List<QuorumSlot> slots = new ArrayList<>();
        for (String text : texts) {
            QuorumSlot slot = parse(line, text);
            for (QuorumSlot other : slots) {
                checkDistinct(line, other, slot, text);
            }
            slots.add(slot);
        }
        if (slots.size() == 2) {
            throw new ParameterException(
                    line,
                    NewVolume.TWO_SLOTS + "; give one slot and mount the other host without quorum_slot_nr, or give"
                            + " three slots on three hosts");
        }
        return slots;
    }

    /** The configuration with just these slots. */
    public static QuorumConfig config(List<QuorumSlot> slots, long version) {
        QuorumConfig config = QuorumConfig.EMPTY.withVersion(version);
        for (QuorumSlot slot : slots) {
            config = config.withSlot(slot.nr(), slot.addr());
        }
        return config;
    }

    private static void checkDistinct(CommandLine line, QuorumSlot other, QuorumSlot slot, String text) {
        if (other.nr() == slot.nr()) {
            throw new ParameterException(
                    line, "Quorum slot " + slot.nr() + " already specified before slot '" + text + "'");
        }
        if (other.addr().equals(slot.addr())) {
            line.getErr()
                    .println("quorum slot nr " + other.nr() + " and " + slot.nr() + " have the same address "
                            + slot.addr().dotted() + ":" + slot.addr().port());
            throw new ParameterException(line, "invalid quorum slot configuration");
        }
    }

    private static QuorumSlot parse(CommandLine line, String text) {
        String[] words = text.split(",", -1);
        for (int i = 0; i < words.length; i++) {
            words[i] = PastedText.strip(words[i]);
        }
        String in = " in quorum slot '" + text + "'";
        if (words.length < 3 || words[0].isEmpty() || words[1].isEmpty() || words[2].isEmpty()) {
            throw invalid(line, "failed to parse all three NR,ADDR,PORT tokens" + in);
        }
        if (words.length > 3) {
            throw invalid(line, "extra unparsed trailing characters" + in);
        }
        int nr = number(words[0]);
        if (nr < 0 || nr >= VolumeLayout.QUORUM_SLOTS) {
            throw new ParameterException(line, "invalid nr '" + words[0] + "'" + in + ", must be between 0 and 14");
        }
        int port = number(words[2]);
        if (port < 1 || port > PORT_MAX) {
            throw new ParameterException(
                    line, "invalid ipv4 port '" + words[2] + "'" + in + ", must be between 1 and 65535");
        }
        InetAddr addr = address(words[1], port);
        if (addr == null) {
            throw invalid(line, "invalid ipv4 address '" + words[1] + "'" + in);
        }
        return new QuorumSlot(nr, addr);
    }

    private static ParameterException invalid(CommandLine line, String message) {
        return new ParameterException(line, message, new BadValue(message, EXPECTED));
    }

    private static int number(String text) {
        return text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    }

    /** Null if it is none of a host. */
    private static @Nullable InetAddr address(String text, int port) {
        try {
            return text.equals("0.0.0.0") || text.equals("255.255.255.255") ? null : InetAddr.parse(text, port);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
