package org.scoutfs.archive.release;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.GivenSum;
import org.scoutfs.archive.release.Releaser.Outcome;
import org.scoutfs.archive.release.Releaser.Result;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.TapeObject;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;

/** Checks the copies of one file, and releases it or reports why not. One thread. */
final class SingleReleases {
    /** A file that was refused is not read back again for so long, unless it gets other records. */
    private static final long REFUSED_NANOS = TimeUnit.HOURS.toNanos(6);

    private static final int MAX_REFUSED = 10_000;

    private final Volume volume;
    private final List<ArchiveStore> stores;
    private final CopyCheck check;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final boolean dryRun;
    private final Map<Long, Refusal> refused = new HashMap<>();

    /** @param byCartridge it ends when the copies are on trusted cartridges; that changes no record */
    private record Refusal(List<ArchiveRecord> records, long nanos, boolean byCartridge) {}

    /** Called after the check of the copies, which may take hours. */
    @FunctionalInterface
    interface Recheck {
        /** Null if the file is still due. */
        @Nullable
        Result held() throws FsException;
    }

    /** @param named see {@link Releaser#releaseNamed} */
    record Terms(Rule rule, long keepSeconds, boolean named, Recheck recheck) {}

    SingleReleases(
            Volume volume,
            List<ArchiveStore> stores,
            CopyCheck check,
            HostClock clock,
            AgentLog log,
            BooleanSupplier stop,
            boolean dryRun) {
        this.volume = volume;
        this.stores = stores;
        this.check = check;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.dryRun = dryRun;
    }

    boolean wasRefused(long ino) {
        return refused.containsKey(ino);
    }

    void removeObsoleteReports() throws FsException {
        for (long ino : log.troubles().of(ArchiveTrouble.RELEASING)) {
            if (ino == RuleBook.TROUBLE) {
                continue;
            }
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                Refusal refusal = refused.get(ino);
                VolumeFile.State state = file.state();
                if (state.online() > 0
                        && (refusal == null || refusal.records.getFirst().covers(state) && !isLifted(refusal))) {
                    continue;
                }
            } catch (FsException e) {
                if (!Volume.isGone(e)) {
                    continue;
                }
            }
            refused.remove(ino);
            log.troubles().over(ArchiveTrouble.RELEASING, ino);
        }
    }

    Result release(long ino, Terms terms) throws FsException, IOException {
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            return release(ino, file, terms);
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return switch (e.errno()) {
                case ESTALE -> Result.of(volume.isOpenable(ino) ? Outcome.CHANGED : Outcome.NOTHING);
                case ENOENT -> Result.of(Outcome.NOTHING);
                case ETXTBSY -> new Result(Outcome.EXECUTED, 0, Releaser.IN_USE_SECONDS);
                default -> refuse(ino, Failures.line(e), true);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + volume.name(ino) + " was checked");
        }
    }

    private Result release(long ino, VolumeFile file, Terms terms)
            throws FsException, IOException, InterruptedException {
        Rule rule = terms.rule;
        VolumeFile.State state = file.state();
        if (!state.regular() || state.size() == 0 || state.online() == 0) {
            return Result.of(Outcome.NOTHING);
        }
        List<ArchiveStore> needed = Objects.requireNonNull(rule.among(stores));
        List<ArchiveRecord> records = new ArrayList<>();
        for (ArchiveStore store : needed) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (record == null || !record.covers(state)) {
                return Result.of(Outcome.NOT_ARCHIVED);
            }
            if (GivenSum.differs(file.record(FileFacts.GIVEN_SUM), record)) {
                return Result.of(Outcome.WRONG_SUM);
            }
            records.add(record);
        }
        long now = clock.wallTime().seconds();
        long left = lastUse(ino, state, records, now) + terms.keepSeconds - now;
        if (terms.keepSeconds > 0 && left > 0) {
            return Result.kept(left);
        }
        Refusal before = refused.get(ino);
        if (before != null
                && before.records.equals(records)
                && clock.nanoTime() - before.nanos < REFUSED_NANOS
                && !isLifted(before)) {
            return Result.of(Outcome.REFUSED);
        }
        refused.remove(ino);
        Result unsafe = check(ino, file, state, needed, records, terms.named);
        if (unsafe != null) {
            return unsafe;
        }
        Result held = terms.recheck.held();
        if (held != null) {
            return held;
        }
        long blocks = rule.stub().freedBlocks(state);
        if (dryRun) {
            log.plain("would release " + volume.name(ino) + ", " + blocks * VolumeFile.BLOCK + " bytes");
            return new Result(Outcome.RELEASED, blocks, 0);
        }
        if (rule.stub().equals(Stub.NONE)) {
            file.release(state.version());
        } else {
            file.release(state.version(), rule.stub().released(state.size()));
        }
        return released(ino, blocks);
    }

    Result released(long ino, long blocks) {
        log.count(AgentCount.FILES_RELEASED, 1);
        log.count(AgentCount.BYTES_RELEASED, blocks * VolumeFile.BLOCK);
        log.troubles().over(ArchiveTrouble.RELEASING, ino);
        return new Result(Outcome.RELEASED, blocks, 0);
    }

    private long lastUse(long ino, VolumeFile.State state, List<ArchiveRecord> records, long now) {
        return Stream.of(
                        Stream.of(state.mtime().seconds()),
                        records.stream().map(ArchiveRecord::archivedSeconds),
                        stores.stream().map(store -> store.uses().last(ino)))
                .flatMap(times -> times)
                .filter(seconds -> seconds <= now + RuledFile.SKEW_SECONDS)
                .reduce(0L, Math::max);
    }

    /** Null if the file may go. */
    private @Nullable Result check(
            long ino,
            VolumeFile file,
            VolumeFile.State state,
            List<ArchiveStore> needed,
            List<ArchiveRecord> records,
            boolean named)
            throws FsException, IOException, InterruptedException {
        for (int i = 0; i < needed.size(); i++) {
            ArchiveStore store = needed.get(i);
            ArchiveRecord record = records.get(i);
            try {
                if (dryRun) {
                    store.inspect(record.place());
                    continue;
                }
                check.requireSound(file, state, store, record);
                boolean compared =
                        i > 0 && record.object().equals(records.get(i - 1).object());
                VolumeFile.Range differs = compared ? null : check.firstDifference(state, store, record);
                if (differs != null) {
                    Result unsafe = differs(ino, file, state, differs, named);
                    if (unsafe != null) {
                        remember(ino, records, false);
                        return unsafe;
                    }
                }
            } catch (ObjectException e) {
                if (!dryRun) {
                    DamagedCopies.note(volume, store, record, e);
                }
                if (!(e instanceof UnreadableObjectException)) {
                    remember(ino, records, !isOnTrustedCartridges(List.of(record)));
                }
                return refuse(ino, String.valueOf(e.getMessage()), !(e instanceof DamagedObjectException));
            }
        }
        return stop.getAsBoolean() ? Result.kept(0) : null;
    }

    private @Nullable Result differs(
            long ino, VolumeFile file, VolumeFile.State state, VolumeFile.Range bytes, boolean named)
            throws FsException {
        if (file.state().version() != state.version()) {
            return Result.of(Outcome.CHANGED);
        }
        String what = "bytes %d to %d on the data device are not those that were archived at this version"
                .formatted(bytes.from(), bytes.to() - 1);
        if (named) {
            log.problem(volume.name(ino) + ": " + what + "; it gets the archived ones");
            return null;
        }
        return refuse(
                ino,
                what + ", as after a power failure or damage: to keep them, copy the file; to get the archived ones,"
                        + " name it to 'scoutfs archive release'",
                true);
    }

    private void remember(long ino, List<ArchiveRecord> records, boolean byCartridge) {
        if (refused.size() < MAX_REFUSED) {
            refused.put(ino, new Refusal(records, clock.nanoTime(), byCartridge));
        }
    }

    private boolean isLifted(Refusal refusal) {
        return refusal.byCartridge && isOnTrustedCartridges(refusal.records);
    }

    /** Of those that are on tape. False if a store does not answer. */
    private boolean isOnTrustedCartridges(List<ArchiveRecord> records) {
        try {
            for (ArchiveRecord record : records) {
                Address origin = TapeObject.origin(record.place());
                for (ArchiveStore store : stores) {
                    if (origin != null
                            && store.isTape()
                            && store.id() == record.store()
                            && !store.tape().stateOf(origin).isTrusted()) {
                        return false;
                    }
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** @param report false if the store has a note of it */
    Result refuse(long ino, String why, boolean report) {
        String name = volume.name(ino);
        log.count(AgentCount.RELEASES_REFUSED, 1);
        log.problem(name + " is not released: " + why);
        if (report) {
            log.troubles().report(ArchiveTrouble.RELEASING, ino, name + ": " + why);
        }
        return Result.of(Outcome.REFUSED);
    }
}
