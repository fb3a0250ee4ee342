package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.space.Releaser.Outcome;
import org.scoutfs.archive.space.Releaser.Result;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;

/** Decides what keeps a file online, without reading its copies. Not thread-safe. */
final class Holds {
    /** The delay before a file is checked again that is being executed or staged. */
    static final long IN_USE_SECONDS = 60;

    /**
     * How long a file that was just written or partly staged stays online, so that its program's mount has time to
     * report it as in use.
     */
    private static final long NAMING_SECONDS = 3;

    /** How long the proof of a store counts, so that its requests are shared by many files. */
    private static final long PROOF_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a shortage of copies is reported. Files that stay due are tried again each minute. */
    private static final long SHORTAGE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ArchiveContext context;
    private final StoreSet stores;
    private final LongPredicate isStaging;
    private final LastingCopies lasting;

    /** The stores that were logged as down, and have not answered since. */
    private final Set<Long> reportedDown = new HashSet<>();

    private final Set<String> reportedShortages = new HashSet<>();

    /** The latest result of {@link #whyUnproved} for each store. */
    private final Map<ArchiveStore, Proof> proofs = new HashMap<>();

    private volatile @Nullable LastShortage lastShortage;

    private record Proof(long nanos, @Nullable IOException failure) {}

    /** @param settingsSeconds tells under which settings the shortage was found */
    private record LastShortage(long ino, String text, long nanos, long settingsSeconds) {}

    Holds(ArchiveContext context, LongPredicate isStaging) throws FsException {
        this.lasting = new LastingCopies(context.stores(), context.stores().wanted(context.volume()));
        this.context = context;
        this.stores = context.stores();
        this.isStaging = isStaging;
    }

    static long freedBlocks(FileStatus file) {
        return file.rule().stub().freedBlocks(file.state());
    }

    /** Returns why a file must stay online, judged by its status alone; null if it may be released. */
    @Nullable
    Result held(FileStatus file, long keepSeconds) {
        boolean inUse = isStaging.test(file.ino())
                || !file.facts().marks(IndexMark.Kind.STAGE).isEmpty()
                || context.pressure().uses().containsKey(file.ino());
        long sinceWrite = Math.abs(context.nowSeconds() - file.state().mtime().seconds());
        boolean mayBeInUse =
                context.pressure().isDemanded() && (file.state().offline() > 0 || sinceWrite < NAMING_SECONDS);
        return held(file, mayBeInUse ? Math.max(keepSeconds, NAMING_SECONDS) : keepSeconds, inUse);
    }

    private @Nullable Result held(FileStatus file, long keepSeconds, boolean inUse) {
        long now = context.nowSeconds();
        if (!file.hasContents() || freedBlocks(file) == 0) {
            return Result.of(Outcome.NOTHING);
        }
        if (!file.rule().releases() || keepSeconds == Rule.NEVER) {
            return Result.of(Outcome.NEVER);
        }
        if (file.ruled().pinnedUntil() > now) {
            return Result.of(Outcome.PINNED);
        }
        if (inUse) {
            return Result.kept(IN_USE_SECONDS);
        }
        if (!file.isInAllStores()) {
            return Result.of(Outcome.NOT_ARCHIVED);
        }
        if (file.hasWrongSum()) {
            return Result.of(Outcome.WRONG_SUM);
        }
        long left = keepSeconds > 0 ? file.ruled().lastUse(stores.all(), now) + keepSeconds - now : 0;
        return left > 0 ? Result.kept(left) : heldByStore(file);
    }

    @Nullable
    Result heldByStore(FileStatus file) {
        for (long id : file.wanted()) {
            ArchiveStore store = stores.store(id);
            IOException down = store == null ? stores.whyMissing(id) : stores.whyDown(store);
            if (down != null) {
                return storeDown(id, down);
            }
            if (store == null || file.current(store) == null) {
                return Result.of(Outcome.NOT_ARCHIVED);
            }
            IOException unproved = whyUnproved(store);
            if (unproved != null) {
                return storeDown(id, unproved);
            }
        }
        LastingCopies.Shortage shortage = lasting.shortage(file);
        LastShortage last = lastShortage;
        if (shortage == null && last != null && last.ino == file.ino()) {
            lastShortage = null;
        }
        return shortage == null ? null : tooFew(file.ino(), shortage);
    }

    private Result tooFew(long ino, LastingCopies.Shortage shortage) {
        Outcome outcome = shortage.unread().isEmpty() ? Outcome.TOO_FEW_COPIES : Outcome.NOT_READ_BACK;
        if (shortage.orderReadBack()) {
            return new Result(outcome, 0, IN_USE_SECONDS);
        }
        if (reportedShortages.add(shortage.text())) {
            context.log().problem("files are not released: " + shortage.text());
        }
        lastShortage = new LastShortage(
                ino,
                shortage.text(),
                context.clock().nanoTime(),
                stores.settings().changedSeconds());
        return new Result(outcome, 0, IN_USE_SECONDS);
    }

    /** Returns why a file was lately held for lack of copies; empty if none was. Thread-safe. */
    String shortage() {
        LastShortage last = lastShortage;
        return last != null
                        && context.clock().nanoTime() - last.nanos < SHORTAGE_NANOS
                        && last.settingsSeconds == stores.settings().changedSeconds()
                ? last.text
                : "";
    }

    /**
     * Returns why a store must not have last copies: a host may see only a copy of it, or its key has no second copy.
     * Null if it may.
     */
    private @Nullable IOException whyUnproved(ArchiveStore store) {
        Proof last = proofs.get(store);
        if (last != null && context.clock().nanoTime() - last.nanos < PROOF_NANOS) {
            return last.failure;
        }
        IOException failure = null;
        try {
            stores.settings().requireKeyCopy(store);
            stores.run(store, () -> store.check(Need.FREE));
        } catch (IOException e) {
            failure = e;
        }
        proofs.put(store, new Proof(context.clock().nanoTime(), failure));
        return failure;
    }

    /** Makes the next file prove its stores again, where that costs no request to a server. */
    void forgetLocalProofs() {
        proofs.entrySet()
                .removeIf(proof -> proof.getValue().failure == null
                        && !proof.getKey().storage().identity().isEmpty());
    }

    Result storeDown(long store, IOException why) {
        if (reportedDown.add(store)) {
            context.log().problem("files that need a store which cannot be used are not released: " + Reason.of(why));
        }
        return new Result(Outcome.STORE_DOWN, 0, IN_USE_SECONDS);
    }

    void storeAnswers(long store) {
        reportedDown.remove(store);
    }

    /**
     * Whether only its readers keep a file online. A file that is being written, or that a user has requested, must
     * stay whole.
     */
    boolean isOnlyRead(FileStatus file) {
        boolean wantedWhole = context.pressure().isWritten(file.ino())
                || file.facts().marks(IndexMark.Kind.STAGE).stream().anyMatch(mark -> mark.low() != IndexMark.AWAITED);
        return held(file, 0, wantedWhole) == null;
    }
}
