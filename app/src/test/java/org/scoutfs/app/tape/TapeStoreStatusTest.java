package org.scoutfs.app.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.TestFacts;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.LibraryReport;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.host.Host;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Label;

/** From the status of an agent to what commands show. */
public class TapeStoreStatusTest {
    private static final LibraryReport.Queues QUEUES = new LibraryReport.Queues(3, 3 << 20, 0, 2);

    private static final LibraryReport SOUND = new LibraryReport(
            "",
            List.of(new LibraryReport.Drive(
                    "D1", "/dev/sg1", "idle", "", "", 0, false, List.of(new LibraryReport.Flag(9, "write protected")))),
            List.of(),
            0,
            new LibraryReport.Stock(List.of("A1", "A2"), List.of(), List.of(), List.of(), List.of()),
            new LibraryReport.Counts(2, 1, List.of(), List.of(), List.of(), List.of(), 0, 0),
            QUEUES);

    public static final LibraryReport TROUBLED = new LibraryReport(
            "",
            List.of(
                    new LibraryReport.Drive(
                            "D1",
                            "/dev/sg1",
                            "in_use",
                            "A1",
                            "",
                            1,
                            true,
                            List.of(new LibraryReport.Flag(20, "clean now"))),
                    new LibraryReport.Drive(
                            "D2",
                            "/dev/sg2",
                            "failed",
                            "",
                            "no answer",
                            4,
                            false,
                            List.of(new LibraryReport.Flag(30, "hardware failure")))),
            List.of(new LibraryReport.Flag(9, "see the device's manual")),
            7,
            new LibraryReport.Stock(
                    List.of("A1", "B1"), List.of(), List.of("A2"), List.of(), List.of("one has no barcode")),
            new LibraryReport.Counts(2, 0, List.of("A1"), List.of(), List.of("A3"), List.of("A4"), 1, 0),
            QUEUES);

    @TempDir
    Path place;

    private ArchiveStore store;

    @BeforeEach
    void make() throws IOException {
        new NewStore(2, 7, false).create(new DirectoryStorage(place, 1), new TapeSettings("far", "changer-1"));
        store = ArchiveStore.open(place, 1);
        for (String barcode : List.of("A1", "A2")) {
            CartridgeRecord record =
                    CartridgeRecord.of(new Label(TapeStores.data(store).store(), barcode, 1, 4096, new WallTime(1, 0)));
            TapeStores.data(store)
                    .cartridges()
                    .put(
                            barcode.equals("A1")
                                    ? record.failed("bad\033block").with(CartridgeRecord.State.SUSPECT)
                                    : record);
        }
    }

    /** Asking for the lock takes it from this process, so each question needs it anew. */
    private <T> T served(LibraryReport report, long ageSeconds, Callable<T> question) throws Exception {
        long seconds = Instant.now().getEpochSecond() - ageSeconds;
        store.statuses().save("agent", TestStatus.ofLibrary(seconds, report.json()));
        try (ObjectStorage.Held _ = store.tryLock()) {
            return question.call();
        }
    }

    private List<Problem> problems() throws IOException {
        return Problem.of(
                List.of(), List.of(new StoreFacts("/warm", ArchiveProgress.of(place.toString()), null, null)), 0);
    }

    @Test
    void eachFaultIsAProblemAndSoIsNotKnowing() throws Exception {
        assertThat(served(
                        TROUBLED,
                        0,
                        () -> TapeProgress.of(ArchiveProgress.of(place.toString()))
                                .library()))
                .isEqualTo(TROUBLED);
        assertThat(served(SOUND, 0, this::problems)).isEmpty();
        assertThat(problems()).map(Problem::alert).containsExactly("ScoutfsArchiveStopped");
        assertThat(served(SOUND, 700, this::problems)).map(Problem::alert).containsExactly("ScoutfsTapeUnserved");
        assertThat(served(TROUBLED, 0, this::problems))
                .map(problem -> problem.withoutFileNames().what())
                .containsExactly(
                        "a cartridge is lost, and not repacked yet: A3",
                        "a cartridge is not read since the store was rebuilt: A4",
                        "files wait for the cartridge A2",
                        "a tape drive or library fails: drive D2: no answer",
                        "a cartridge is suspect: A1",
                        "no empty cartridge is left",
                        "a device reports TapeAlert: the changer, flag 9, see the device's manual",
                        "a drive needs cleaning: D1",
                        "a device reports TapeAlert: drive D2, flag 30, hardware failure");

        store.statuses()
                .save("agent", TestStatus.report(1, true, true, TestStatus.trouble(ArchiveTrouble.STORE, "no room")));
        assertThat(problems()).map(Problem::alert).containsExactly("ScoutfsArchiveStoreFails", "ScoutfsTapeUnserved");
        assertThat(problems().getFirst().advice()).doesNotContain("enlarge");
    }

    @Test
    void theStatusNamesWhatToInsert() throws Exception {
        String text = served(TROUBLED, 0, () -> InProcess.run("tape", "status", "--store", place.toString()))
                .out();
        assertThat(text)
                .contains("uses changer-1 on far", "to write: 3 files", "to recall: 2 files", "put A2 into the library")
                .containsPattern("D2 +/dev/sg2 +failed +4 +no answer; hardware failure\n")
                .containsPattern("A1 +suspect +drive +0 B +0 B +1 +never +.*bad")
                .containsPattern("A2 +empty +wanted")
                .contains("also has 1 cartridge")
                .doesNotContain("\033");
        assertThat(served(TROUBLED, 0, () -> InProcess.run("tape", "status", "--json", "-s", place.toString()))
                        .out())
                .contains("\"insert\":[\"A2\"]", "\"waiting_bytes\":3145728", "\"where\":\"wanted\"");
        assertThat(InProcess.run("tape", "status", "--store", place.toString()).out())
                .containsPattern("A2 +empty +unknown")
                .doesNotContain("to write");
    }

    @Test
    void aDisabledCartridgeIsNotSuspectAndAnUnseenOneIsNotEmpty() throws Exception {
        CartridgeRecord record = TapeStores.data(store).cartridges().get("A2");
        TapeStores.data(store)
                .cartridges()
                .put(record.with(CartridgeRecord.State.DISABLED).unseen());
        LibraryReport.Counts counts =
                new LibraryReport.Counts(2, 1, List.of("A1", "A2"), List.of("A2"), List.of(), List.of(), 0, 0);
        LibraryReport report = new LibraryReport("", SOUND.drives(), List.of(), 0, SOUND.stock(), counts, QUEUES);

        assertThat(served(report, 0, () -> InProcess.run("tape", "status", "-s", place.toString()))
                        .out())
                .contains("a cartridge is disabled: A2\n", "a cartridge is suspect: A1\n")
                .containsPattern("A2 +unseen,disabled +\\w+ +unknown +unknown");
    }

    @Test
    void aLossIsShownBeforeTheAgentReportsIt() throws Exception {
        CartridgeRecord record = TapeStores.data(store).cartridges().get("A1");
        TapeStores.data(store).cartridges().put(record.with(CartridgeRecord.State.LOST));

        assertThat(served(SOUND, 0, () -> InProcess.run("tape", "status", "-s", place.toString()))
                        .out())
                .contains("URGENT   a cartridge is lost, and not repacked yet: A1\n"
                        + "         run 'scoutfs tape repack --store " + place + " A1'");
    }

    @Test
    void everythingIsArchivedOnlyOnTrustedCartridges() throws Exception {
        Callable<String> text = () -> String.join(
                "\n",
                TestFacts.status(
                                0,
                                new StoreFacts(
                                        "/warm",
                                        ArchiveProgress.of(place.toString()),
                                        new ArchiveBacklog(7, 0, 0, DiskOnly.of(0), 0, false, false),
                                        null))
                        .tables()
                        .getFirst()
                        .lines());

        assertThat(served(SOUND, 0, text)).containsPattern("nothing .* +\\d+ cartridges? ");
        assertThat(served(TROUBLED, 0, text)).contains("not known to be whole");
        assertThat(text.call()).contains("not known to be whole");
    }

    @Test
    void theStatusShowsWhatIsStillNeeded() throws Exception {
        Label label = TapeStores.data(store).cartridges().get("A2").label();
        TapeStores.deadCopies(store)
                .putSum(new CartridgeRecord(label, label.location(), 9000, 0, Set.of(), 0, 0, "", Map.of(), 0), 500);
        TapeStores.data(store)
                .cartridges()
                .put(new CartridgeRecord(
                        label, label.location(), 9070, 0, Set.of(CartridgeRecord.State.FULL), 0, 0, "", Map.of(), 0));

        assertThat(InProcess.run("tape", "status", "--json", "-s", place.toString())
                        .out())
                .contains("\"bytes\":9070,\"needed_bytes\":570");
    }

    @Test
    void verifyAndRepackRefuseMistakesAtOnce() {
        for (String call : List.of(
                "archive verify --cartridges --cartridge A1",
                "archive verify --cartridges --all",
                "archive verify --older-than 1d",
                "archive verify --cartridge a/b",
                "tape repack --to a/* A1",
                "tape set --state lost a/b",
                "tape set --state gone A1",
                "tape set A1",
                "tape set --state open",
                "tape set --drain D1 A1")) {
            String[] words = (call + " -s " + place).split(" ", -1);
            assertThat(InProcess.run(words).exitCode()).as(call).isEqualTo(64);
        }
    }

    @Test
    void badBarcodesAreRefusedAndBatchesChangeFromAnyHost() throws Exception {
        InProcess.Result label = InProcess.run("tape", "label", "-s", place.toString(), "a b");
        assertThat(label.exitCode()).isEqualTo(64);
        assertThat(label.err()).contains("'a b' is not a barcode");
        try (Host host = Host.system()) {
            assertThat(String.join(
                            "\n", new Attachment(null, 1L << 30, 7200L).attach(store, TapeAccess.ofHost(), host)))
                    .contains("on far", "restart it");
        }
        assertThat(TapeStores.data(store).settings())
                .isEqualTo(new TapeSettings("far", "changer-1").withBatches(1 << 30, 7200));
    }
}
