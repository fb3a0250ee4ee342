package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.TapeFixture.MIB;

import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.format.IndexMark;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.sim.Timing;

/** A cartridge whose indexes the store lacks does not count as empty. Each test begins with a released file on A0. */
@Tag("slow")
class UnreadCartridgeTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private RepackSite jobs;
    private long file;

    private void run(TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, 2);
        jobs = new RepackSite(site);
        site.run(() -> {
            site.addStore("A", 3, 20 * MIB, RepackSite.LIMITS);
            file = site.create("thesis", 1000);
            site.archive();
            site.release(List.of(file));
            test.run();
        });
    }

    private String succeeds(String kind, String... arguments) throws Exception {
        return assertThat(jobs.job(kind, arguments)).endsWith("\nok").actual();
    }

    private String fails(String kind, String... arguments) throws Exception {
        return assertThat(jobs.job(kind, arguments)).endsWith("\nfailed").actual();
    }

    private void rebuildWithout(String barcode) throws Exception {
        succeeds("close", barcode);
        site.create("later", 10);
        site.archive();
        site.library.remove(site.cartridges.get(barcode));
        site.rebuild(Scope.UNSEEN);
        site.archive();
    }

    /** Leaves A0 retired without having been read, and puts it into the library. */
    private void retireUnread() throws Exception {
        rebuildWithout("A0");
        jobs.store()
                .storage()
                .put("tape/retired/A0/%016x".formatted(jobs.record("A0").label().labelling()), new byte[0]);
        jobs.store().storage().delete(List.of("tape/cartridges/A0"));
        site.library.insert(site.cartridges.get("A0"));
    }

    private int countedCopies() throws Exception {
        return FileStatus.seenByUser(site.facts(file)).copies().size();
    }

    @ParameterizedTest
    @ValueSource(strings = {"A0", "A1"})
    void aLostCartridgeIsKeptUntilItTurnsUp(String barcode) throws Exception {
        run(() -> {
            if (barcode.equals("A1")) {
                // The file's record goes on naming A0.
                succeeds("repack", "A0", "--to=A1");
            }
            rebuildWithout(barcode);
            assertThat(succeeds("lose", barcode)).contains("never read");
            assertThat(fails("repack", barcode)).contains("thesis", "is kept");
            assertThat(countedCopies()).isZero();
            assertThat(jobs.store().damage().inos()).containsExactly(file);

            site.library.insert(site.cartridges.get(barcode));
            assertThat(fails("label", "--force", barcode)).contains("--state found");
            assertThat(succeeds("rebuild", "--all")).contains(barcode + " was not read", "--state found");
            assertThat(succeeds(CartridgeUse.FIND, barcode)).contains("verify --cartridge");
            fails("repack", barcode);
            succeeds("verify", barcode);
            assertThat(countedCopies()).isOne();
            assertThat(jobs.store().damage().inos()).isEmpty();
            jobs.assertStaged(List.of(file));
        });
    }

    @Test
    void aLostCartridgeIsRetiredWhenNoFileAndNoStateNamesIt() throws Exception {
        run(() -> {
            rebuildWithout("A0");
            succeeds("lose", "A0");
            jobs.remove("thesis", file);
            site.archive();
            assertThat(fails("repack", "A0")).contains("of a kept state");
            jobs.prune(false);
            jobs.withVolume = false;
            assertThat(fails("repack", "A0")).contains("while the agent runs");
            jobs.withVolume = true;
            assertThat(succeeds("repack", "A0")).contains("is retired");

            site.library.insert(site.cartridges.get("A0"));
            assertThat(fails("label", "--force", "A0")).contains("never have been read");
        });
    }

    @Test
    void aLostCartridgeIsKeptForTarFilesThatTheWarmPlaceHasForgotten() throws Exception {
        run(() -> {
            TapeStores.data(jobs.store())
                    .cartridges()
                    .put(CartridgeRecord.of(jobs.record("A0").label()));
            jobs.store().storage().delete(jobs.names("tape/archives/"));
            succeeds("lose", "A0");
            assertThat(fails("repack", "A0")).contains("thesis", "is kept");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesWithoutAnIndexAreWrittenAgainAndTheirCartridgeIsRetired(boolean released) throws Exception {
        run(() -> {
            jobs.remove("thesis", file);
            site.addDirectoryStore("disk");
            long other = site.create("other", 2000);
            site.archive();
            site.release(released ? List.of(other) : List.of());
            jobs.store().storage().delete(jobs.names("tape/archives/"));
            succeeds("lose", "A0");

            assertThat(fails("repack", "A0")).contains("the agent writes 1 file to tape again", "is kept");
            site.archive();

            assertThat(jobs.barcodes(other)).containsExactly("A1");
            assertThat(FileStatus.seenByUser(site.facts(other)).copies()).hasSize(2);
            assertThat(site.facts(other).marks(IndexMark.Kind.EXCLUDED)).isEmpty();
            assertThat(fails("repack", "A0")).contains("of a kept state");
            jobs.prune(false);
            assertThat(succeeds("repack", "A0")).contains("is retired");
            site.archive();
            assertThat(jobs.store().damage().inos()).isEmpty();
        });
    }

    @Test
    void aFileWithOtherBytesThanItsLostCopyKeepsItsRecord() throws Exception {
        run(() -> {
            long decayed = site.create("decayed", 2000);
            site.archive();
            String name = jobs.store().recordName();
            String text = Objects.requireNonNull(site.facts(decayed).attribute(name));
            String first = text.replaceAll("sha256=\\w+", "sha256=" + "0".repeat(64));
            site.volume.replaceRecords(List.of(new RecordChange(decayed, name, text, first)));
            jobs.store().storage().delete(jobs.names("tape/archives/"));
            succeeds("lose", "A0");
            fails("repack", "A0");

            assertThat(site.agent(0, true).run()).as("%s", site.lines).isFalse();

            assertThat(site.facts(decayed).attribute(name)).isEqualTo(first);
        });
    }

    @ParameterizedTest
    @CsvSource({"verify,A0", "rebuild,--all"})
    void aWronglyRetiredCartridgeIsTakenBack(String kind, String argument) throws Exception {
        run(() -> {
            retireUnread();
            site.start(0);
            assertThat(site.read(0, file)).isEqualTo("EIO");
            site.stopAgents();
            assertThat(fails("repack", "A0")).contains("takes it back");
            assertThat(fails(CartridgeUse.FIND, "A0")).contains("takes it back");
            assertThat(fails("label", "--force", "A0")).contains("thesis", "takes it back");

            assertThat(succeeds(kind, argument)).contains("is taken back");
            assertThat(countedCopies()).isOne();
            assertThat(succeeds("repack", "A0")).contains("it is free");
            jobs.assertStaged(List.of(file));
        });
    }

    @Test
    void discardingACartridgeNamesWhatIsLost() throws Exception {
        run(() -> {
            retireUnread();
            assertThat(succeeds("label", "--force", "--discard-files", "A0"))
                    .contains("thesis", "is given up")
                    .doesNotContain("later");
            assertThat(jobs.record("A0").isEmpty()).isTrue();
        });
    }

    @Test
    void aRetiredCartridgeIsErasedOnlyWhileItsCopiesAreSound() throws Exception {
        run(() -> {
            succeeds("repack", "A0", "--to=A1", "--retire");
            succeeds("lose", "A1");
            assertThat(fails("label", "--force", "A0")).contains("thesis");
            succeeds(CartridgeUse.FIND, "A1");
            succeeds("verify", "A1");
            succeeds("label", "--force", "A0");
            jobs.assertStaged(List.of(file));
        });
    }

    /** Each command is tried in each combination of states, which covers all orders of commands. */
    @Test
    void eachCommandChangesOnlyItsOwnStates() throws Exception {
        run(() -> {
            List<State> states = List.of(State.SUSPECT, State.DISABLED, State.UNSEEN, State.LOST);
            CartridgeRecord record = jobs.record("A0");
            for (int bits = 0; bits < 1 << states.size(); bits++) {
                for (int i = 0; i < states.size(); i++) {
                    record = record.with(states.get(i), (bits & (1 << i)) != 0);
                }
                for (String kind :
                        List.of("lose", CartridgeUse.FIND, "disable", "open", "close", "verify", "rebuild")) {
                    TapeStores.data(jobs.store()).cartridges().put(record);
                    String said = kind.equals("rebuild") ? jobs.job(kind) : jobs.job(kind, "A0");
                    assertThat(jobs.record("A0").without(State.FULL).states())
                            .as("%s of %s: %s", kind, record.states(), said)
                            .isEqualTo(expected(record, kind).states());
                }
            }
        });
    }

    private static CartridgeRecord expected(CartridgeRecord record, String kind) {
        boolean loads = !record.is(State.LOST) && !record.is(State.DISABLED);
        return switch (kind) {
            case "lose" -> record.with(State.LOST);
            case CartridgeUse.FIND ->
                record.is(State.LOST) ? record.without(State.LOST).with(State.SUSPECT) : record;
            case "disable" -> record.with(State.DISABLED);
            case "verify" -> loads ? record.without(State.UNSEEN).without(State.SUSPECT) : record;
            case "rebuild" -> loads ? record.without(State.UNSEEN) : record;
            default -> record.without(State.DISABLED);
        };
    }

    @Test
    void aReaderStopsWaitingForADisabledCartridgeThatIsLost() throws Exception {
        run(() -> {
            succeeds("disable", "A0");
            site.start(0);
            Future<String> reader = site.startReading(0, file);
            site.pause(60);
            jobs.inAgent("lose", "A0");
            site.await("the read ends", reader::isDone);
            assertThat(reader.get()).isEqualTo("EIO");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisabledCartridgeComesBackFromTapeDisabledAndSound(boolean quick) throws Exception {
        run(() -> {
            succeeds("disable", "A0");
            site.create("later", 10);
            site.archive();
            assertThat(site.rebuild(new Scope(quick ? List.of("A1") : List.of(), false)))
                    .contains("read A0", "A0: it is disabled")
                    .doesNotContain("damaged", "suspect");
            succeeds("open", "A0");
            succeeds("rebuild");
            assertThat(jobs.record("A0").states()).isEmpty();
        });
    }

    @Test
    void theLogFollowsTheNewestCatalog() throws Exception {
        run(() -> {
            site.create("second", 5 * MIB);
            succeeds("close", "A0");
            site.archive();
            succeeds("repack", "A0", "--to=A2", "--retire");
            site.create("third", 10);
            site.archive();
            assertThat(site.lines.toString()).contains("has begun writing to the cartridge A2");
            assertThat(site.lines
                            .toString()
                            .lines()
                            .filter(line -> line.contains("newest catalog"))
                            .map(line -> line.substring(line.length() - 2)))
                    .containsExactly("A0", "A1", "A2", "A1");
        });
    }

    @Test
    void pruneCountsATarFileWithoutAnIndexAsNeeded() throws Exception {
        run(() -> {
            jobs.store()
                    .storage()
                    .delete(List.of("tape/archives/" + site.origin(file, 0).tarFileName()));
            jobs.prune(false);
            CartridgeRecord record = jobs.record("A0");
            assertThat(TapeStores.deadCopies(jobs.store()).neededBytes(record)).isEqualTo(record.bytes());
        });
    }

    @Test
    void aWriterThatLosesItsLockWhileTheCartridgeLoadsDoesNotBegin() throws Exception {
        run(() -> {
            site.library.remove(site.cartridges.get("A0"));
            site.library.insert(site.cartridges.get("A0"));
            int slot = site.library.addressOf(site.cartridges.get("A0"));
            ArchiveStore store = jobs.store();
            try (Libraries libraries = new Libraries(List.of(store), site.access(0), site.host, _ -> {});
                    CartridgeWriter writer = new CartridgeWriter(
                            store,
                            libraries,
                            site.host,
                            () -> site.library.addressOf(site.cartridges.get("A0")) != slot,
                            (_, _) -> {})) {
                assertThatThrownBy(writer::cartridge)
                        .isInstanceOf(InterruptedIOException.class)
                        .hasMessage("stopped");
            }
        });
    }

    /** A store refuses all changes by a process whose lock has expired. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatCannotChangeTheStoreErasesNothing(boolean label) throws Exception {
        run(() -> {
            Label before = jobs.record("A0").label();
            if (label) {
                succeeds("repack", "A0", "--retire");
            }
            AtomicBoolean expired = new AtomicBoolean(label);
            jobs.before = (method, name) -> {
                if (expired.get() && method.matches("put|delete")) {
                    throw new IllegalStateException("the lock has expired");
                }
                expired.compareAndSet(false, method.equals("put") && name.equals("tape/read-back/A0"));
            };
            assertThatThrownBy(() -> {
                        String _ = label ? jobs.job("label", "--force", "A0") : jobs.job("repack", "A0");
                    })
                    .hasMessageContaining("expired");

            jobs.before = (_, _) -> {};
            succeeds("verify", "A0");
            assertThat(jobs.record("A0").label()).isEqualTo(before);
        });
    }

    @Test
    void aRestoreDoesNotAskForRetiredCartridges() throws Exception {
        run(() -> {
            site.start(0);
            site.pause(120);
            jobs.inAgent("repack", "A0", "--to=A1", "--retire");
            site.stopAgents();
            site.library.remove(site.cartridges.get("A0"));
            assertThat(site.rebuild(Scope.UNSEEN)).doesNotContain("A0");
        });
    }
}
