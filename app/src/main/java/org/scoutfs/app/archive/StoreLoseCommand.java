package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.AgentEntry;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.rules.RuleStores;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.archive.upkeep.LostVersions;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store lose}: declares a store lost, so that its copies no longer count. */
@Command(
        name = "lose",
        description = {
            "Give up a store that is gone or destroyed. Released files that only this store had"
                    + " become unreadable.",
            "The store's copies no longer count, and no file waits for it, unless its rule names no other store."
                    + " Reading a released file that only"
                    + " this store had fails with an error, and 'scoutfs status' lists the file.",
            "Nothing in the store is deleted: 'scoutfs archive store accept' takes it back. The command warns if the"
                    + " agent of another host still reaches the store."
        },
        footer = {"", "Example:", "  scoutfs archive store lose -p /mnt/volume cold"})
final class StoreLoseCommand extends VolumeStoresCommand {
    /** How long the store has to answer. The retries for a server that refuses connections take up to half of this. */
    private static final long ANSWER_MS = 45_000;

    @Parameters(paramLabel = "STORE", description = "The name of the store.")
    private String name = "";

    @Option(
            names = {"-f", "--force"},
            description =
                    "Give up the store even though it still answers, has only timed out, or is retired and has lost"
                            + " its heir.")
    private boolean force;

    @Override
    void run(VolumeStores stores, Host host, AgentLog log) throws FsException, IOException, InterruptedException {
        KnownStore known = stores.find(name);
        if (!force) {
            stores.requireNotNeededAgain(known);
        }
        if (known.state() == KnownStore.State.RETIRED && !stores.settings().isNeededAgain(known)) {
            log.plain("the store " + known.shown() + " is retired, and no file needs it");
            return;
        }
        if (!force && known.state().isUsable()) {
            requireGone(known, () -> whyMissing(stores, known), ANSWER_MS);
        }
        // The agents drop their views of the store as soon as it is lost.
        String warning = stillReached(
                Roster.read(stores.volume()), known, stores.volume().ident());
        long now = host.clock().wallTime().seconds();
        ArchiveSettings settings = stores.change(present -> withLost(present, known, now));
        log.plain("the store " + known.shown() + " is lost, and its copies no longer count");
        RuleStores.read(stores.volume(), settings).gaps().forEach(gap -> log.problem(gap.text()));
        if (!warning.isEmpty()) {
            log.problem(warning);
        }
        settings.stores().stream()
                .filter(settings::isNeededAgain)
                .forEach(retired -> log.problem(VolumeStores.neededAgain(retired) + ": " + retired.takeBackAdvice()));
        int left = settings.activeStores();
        log.plain(
                left == 0
                        ? "the volume has no store now: add one with 'scoutfs archive store add'. Until then,"
                                + " programs wait for released files"
                        : "the volume has " + Counted.of(left, "active store")
                                + "; a store that you add gets a copy of each file");
        log.plain("the agent searches for files that only this store had: see 'scoutfs status'");
        if (left > 0) {
            reportLostVersions(stores, known, log);
        }
    }

    /**
     * Returns a warning if agents on other mounts reach the store; else nothing. It is no reason to refuse, because an
     * idle agent may not have noticed yet that the store is gone.
     */
    static String stillReached(Roster roster, KnownStore known, String ownMount) {
        List<String> hosts = roster.agents().stream()
                .filter(agent -> !agent.who().mount().equals(ownMount))
                .filter(agent ->
                        agent.has(known.id(), StoreView.Access.WRITES) || agent.has(known.id(), StoreView.Access.READS))
                .map(AgentEntry::host)
                .distinct()
                .sorted()
                .toList();
        return hosts.isEmpty()
                ? ""
                : "the store " + known.shown() + " was still reached by " + String.join(", ", hosts)
                        + ", so it may only be missing on this host. If so, mount it here, and take it back with"
                        + " 'scoutfs archive store accept " + known.name() + "'";
    }

    /** The store is given up already, so a failure here does not fail the command. */
    private static void reportLostVersions(VolumeStores stores, KnownStore lost, AgentLog log) {
        try (StoreSet remaining = stores.open(stores.settings())) {
            log.plain(LostVersions.settle(lost.id(), new ArchiveContext(stores.volume(), remaining, log)));
        } catch (FsException | IOException e) {
            log.problem("it is not known which earlier versions only this store had: " + Reason.of(e));
        }
    }

    /** Marks a store as lost, unless its entry has changed since this command read it as {@code examined}. */
    static ArchiveSettings withLost(ArchiveSettings present, KnownStore examined, long nowSeconds) throws FsException {
        KnownStore entry = present.store(examined.id());
        if (entry != null && entry.state() == KnownStore.State.LOST) {
            return present;
        }
        if (!examined.equals(entry)) {
            throw new FsException(
                    Errno.EAGAIN,
                    "the store " + examined.shown() + " was changed while this command ran, so it is not given up",
                    new Advice("check it with 'scoutfs status', and repeat this command if it is still gone"));
        }
        return present.with(examined.withState(KnownStore.State.LOST, nowSeconds));
    }

    /** Opens the store by itself, so that a faster store does not cut the wait short. */
    private static Optional<IOException> whyMissing(VolumeStores stores, KnownStore known) {
        try (StoreSet opened = stores.open(ArchiveSettings.NONE.with(known))) {
            return Optional.ofNullable(opened.whyMissing(known.id()));
        } catch (FsException | IOException e) {
            throw new IllegalStateException("cannot examine the store " + known.shown() + ": " + Reason.of(e), e);
        }
    }

    /**
     * Throws unless the store fails with an error that is no timeout.
     *
     * @param probe returns why the store cannot be opened, or nothing if it can; it may hang
     */
    static void requireGone(KnownStore known, Callable<Optional<IOException>> probe, long timeoutMs)
            throws FsException, InterruptedException {
        Optional<IOException> failure = new TimedCalls<Optional<IOException>>()
                .ask(Map.of(known.name(), probe), timeoutMs)
                .getOrDefault(
                        known.name(),
                        Optional.of(new IOException("it has not answered for " + timeoutMs / 1000 + " s")));
        if (failure.isEmpty()) {
            throw new FsException(
                    Errno.EBUSY,
                    "the store " + known.shown() + " still answers, so it is not given up",
                    new Advice("'scoutfs archive store retire' saves what only it has; --force gives it up without"
                            + " saving anything"));
        }
        if (Timeouts.isTimeout(failure.get())) {
            throw new FsException(
                    Errno.ETIMEDOUT,
                    "the store " + known.shown() + " has only timed out, so it is not given up: "
                            + Reason.of(failure.get()),
                    new Advice(Timeouts.ADVICE));
        }
    }
}
