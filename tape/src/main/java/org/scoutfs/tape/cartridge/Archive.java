package org.scoutfs.tape.cartridge;

import java.util.List;
import org.scoutfs.host.WallTime;

/** One tape file behind the label, as its header and index describe it. Void members are included. */
public record Archive(Place place, String writer, WallTime written, List<Member> members) {
    public Archive {
        members = List.copyOf(members);
    }
}
