package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.upkeep.Witness;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.library.Mount;

/**
 * The only way in which repack erases a cartridge. It does not believe prune's notes: it asks the {@link Witness} about
 * each member that has no copy which was read back. Not thread-safe.
 */
final class CartridgeGate {
    private final JobContext job;
    private final TapeData data;
    private final Label label;
    private final ReadBack readBack;
    private @Nullable Witness witness;

    CartridgeGate(JobContext job, Label label, ReadBack readBack) {
        this.job = job;
        this.data = TapeStores.data(job.store());
        this.label = label;
        this.readBack = readBack;
    }

    /** Erases the cartridge unless a member is wanted, and returns its new label. */
    Label erase(Mount mount) throws IOException {
        requireUnwanted();
        Staging staging = job.staging();
        try {
            if (staging != null) {
                staging.context().stamps(job.store()).requireAgreement();
            }
        } catch (FsException e) {
            throw new IOException("it is not known whether all hosts see the same store: " + Failures.reason(e), e);
        }
        job.store().checkPresent();
        return Relabelling.run(job, mount, label);
    }

    /**
     * Throws if a member is wanted, and takes back prune's note about it, so that the next repack copies it. The first
     * call may read the whole catalog.
     */
    void requireUnwanted() throws IOException {
        boolean wanted = false;
        for (int number = data.lastFileNumber(Cartridges.record(job, label)); number > 0; number--) {
            job.throwIfStopped();
            TarFile tarFile = data.tarFile(label, number);
            if (tarFile == null) {
                throw new IOException("the store lacks the index of tape file " + number
                        + ": run 'scoutfs archive verify --cartridge'");
            }
            Set<Long> offsets = wanted(tarFile);
            if (!offsets.isEmpty()) {
                String name = Address.of(label, tarFile.location(), 0).tarFileName();
                DeadCopies notes = TapeStores.deadCopies(job.store());
                notes.put(
                        name,
                        notes.of(name).stream()
                                .filter(offset -> !offsets.contains(offset))
                                .collect(Collectors.toSet()));
                wanted = true;
            }
        }
        if (wanted) {
            throw new IOException(
                    "it is kept, because it has files that may be wanted; repeat the command, which copies them");
        }
    }

    /** Returns the offsets of the members of a tar file that are wanted and have no replacement. */
    private Set<Long> wanted(TarFile tarFile) throws IOException {
        List<Member> left = new ArrayList<>();
        for (Member member : tarFile.members()) {
            if (member.file().kind() == SourceFile.Kind.USER
                    && !member.isVoid()
                    && !isReplaced(origin(tarFile, member), member)) {
                left.add(member);
            }
        }
        Map<Witness.Version, List<Witness.Claim>> claims = left.isEmpty() ? Map.of() : ask(tarFile, left);
        Set<Long> offsets = new HashSet<>();
        boolean reported = false;
        for (Member member : left) {
            for (Witness.Claim claim : claims.getOrDefault(version(member), List.of())) {
                if (!isServedElsewhere(claim, origin(tarFile, member))) {
                    if (!reported && claim.isSure()) {
                        reported = true;
                        job.problem(Witness.alert(
                                job.store(), "cartridge " + label.barcode(), Witness.describe(version(member), claim)));
                    }
                    offsets.add(member.offset());
                }
            }
        }
        return offsets;
    }

    private Map<Witness.Version, List<Witness.Claim>> ask(TarFile tarFile, List<Member> members) throws IOException {
        Staging staging = job.staging();
        try {
            if (witness == null) {
                witness = staging == null
                        ? new Witness(null, List.of(job.store()), job.host())
                        : new Witness(staging.volume(), staging.stores().answering(), job.host());
            }
            Map<Witness.Version, List<Witness.Claim>> claims = witness.claims(
                    job.store().id(),
                    members.stream().map(CartridgeGate::version).toList(),
                    true);
            ObjectStorage.Info index = job.store()
                    .storage()
                    .info(TapeData.INDEX_PREFIX
                            + Address.of(label, tarFile.location(), 0).tarFileName());
            if (index == null
                    || index.modifiedSeconds() > witness.cutOff(job.store().id())) {
                claims.values().forEach(all -> all.add(new Witness.Claim("keep-past", List.of(), false)));
            }
            return claims;
        } catch (FsException e) {
            throw new IOException("it is not known which files need it: " + Failures.reason(e), e);
        }
    }

    private static Witness.Version version(Member member) {
        return new Witness.Version(member.file().inode(), member.file().dataVersion());
    }

    private Address origin(TarFile tarFile, Member member) {
        return Objects.requireNonNullElse(member.origin(), Address.of(label, tarFile.location(), member.offset()));
    }

    private boolean isReplaced(Address origin, Member member) throws IOException {
        for (Address address : data.locate(origin, member.piece())) {
            TapePiece copy =
                    address.barcode().equals(label.barcode()) ? null : data.pieceAt(address, origin, member.piece());
            if (copy != null && readBack.has(copy) && copy.member().parts().equals(member.parts())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a claim names another copy of the version, all of whose pieces are there. If they are on this
     * cartridge, they are examined too.
     */
    private boolean isServedElsewhere(Witness.Claim claim, Address origin) throws IOException {
        for (ArchiveRecord record : claim.records()) {
            Address other = record.store() == job.store().id() ? TapeObject.origin(record.location()) : null;
            if (other != null && !other.equals(origin) && !data.pieces(other).isEmpty()) {
                return true;
            }
        }
        return false;
    }
}
