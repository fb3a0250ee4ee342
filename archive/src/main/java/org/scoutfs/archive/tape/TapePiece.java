package org.scoutfs.archive.tape;

import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarLocation;

/** One piece of a copy on tape: its address, the tar file that holds it, and its member in that tar file. */
public record TapePiece(Address address, TarLocation archive, Member member) {}
