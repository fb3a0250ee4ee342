package org.scoutfs.archive.tape;

import java.util.Objects;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarLocation;

/** One piece of a copy on tape: its address, the tar file that holds it, and its member in that tar file. */
public record TapePiece(Address address, TarLocation archive, Member member) {
    /** Returns the address at which the first piece of its copy was first written. */
    Address origin() {
        return Objects.requireNonNullElse(member.origin(), address);
    }

    /** Whether the piece belongs to a file of the volume, and not to the catalog. */
    public boolean isOfFile() {
        return member.file().kind() == SourceFile.Kind.USER;
    }

    /** Returns its copy as the upkeep names copies. One piece shows neither the digest nor the length. */
    CopyLocation copy() {
        return TapeObject.location(
                new ObjectName(member.file().inode(), member.file().dataVersion(), ""), origin(), 0);
    }
}
