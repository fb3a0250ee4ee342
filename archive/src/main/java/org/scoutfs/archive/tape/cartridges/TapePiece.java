package org.scoutfs.archive.tape.cartridges;

import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarLocation;

/** A member, and the archive that has it. */
public record TapePiece(Address address, TarLocation archive, Member member) {}
