package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.common.system.HostName;

/**
 * One volume adds, retires, omits and loses stores, and is restored from them. No command needs {@code --store}. The
 * tests are the steps of one story on one mount, so each needs those before it.
 */
@Tag("slow")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreLifeIT {
    private static final int PORT = 24970;
    private static final long SECONDS = 30;

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path root;
    private static ArchiveAgent agent;

    /** The time of a state that has the file {@code deleted}, and the first version of {@code changed}. */
    private static String earlier;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("umount", "truncate", "find", "setpriv", "mkfifo");
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        root = volume.mountPoint();
        agent = ArchiveAgent.withoutStore(root, dir.resolve("agent.log"));
    }

    /** A step that has failed leaves no agent to the next one. */
    @AfterEach
    void killAgent() throws IOException {
        agent.close();
    }

    @AfterAll
    static void removeMount() throws Exception {
        try (TestVolume _ = volume) {
            System.out.println(agent == null ? "" : agent.log());
        }
    }

    @Test
    @Order(1)
    void anAgentFollowsTheStoresAndSettingsOfItsVolume() throws Exception {
        write("present");
        write("deleted");
        write("changed");
        assertThat(statusWithoutRights()).doesNotContain("not examined");
        add("old", "--packed");
        ArchiveAgent.acceptOneCopy(root);
        assertThat(statusWithoutRights()).contains("list of stores needs root");
        startAgent(agent);
        assertThat(succeed("settings", "--settle", "0", "--keep-past", "90d"))
                .containsPattern("keep-past: +90d\n")
                .containsPattern("release-after: +never .default.");
        awaitState("present", "copies", 1);

        add("second");
        awaitState("present", "copies", 2);
        assertThat(details()).containsPattern("old +active .*/old\n +second +active .*/second\n");

        succeed("store set", "old", "--upload-limit", "50M", "--release-check", "CHECKSUM");
        assertThat(succeed("store set", "old", "--download-limit", "1m"))
                .isEqualTo("upload-limit:   50.00 MiB/s\ndownload-limit: 1.00 MiB/s\nrelease-check:  checksum\n");
        assertThat(run("store set", "old", "--upload-limit", "50").err()).contains("must be 1M or more");
        assertThat(succeed("store set", "second")).contains("upload-limit:   none", "release-check:  read");

        succeed("settings", "--release-after", "0");
        awaitState("present", "state", "offline");
        succeed("settings", "--unset", "release-after");
        assertThat(root.resolve("present")).hasContent("present");
        assertThat(run("store add", "old", place("other")).err()).contains("choose another name");
        Files.createSymbolicLink(dir.resolve("link"), dir.resolve("old"));
        assertThat(run("store add", "inner", place("link/inner")).err()).contains("one within the other");
        assertThat(run("store add", "inner", place("other"), "--contents", place("old/inner"))
                        .err())
                .contains("one within the other");
        assertThat(dir.resolve("other")).doesNotExist();
        statusBlamesNoStoreForAMissingDevice();
        agent.stop();
        aStoreThatHangsIsNotCalledGone();
    }

    private static String statusWithoutRights() throws Exception {
        List<String> command = new ArrayList<>(List.of("setpriv", "--bounding-set=-dac_read_search,-sys_admin"));
        command.addAll(CommandJvm.command("status", "-p", root.toString()));
        return Programs.run(SECONDS, command).output();
    }

    /** A pipe in the place of the store's header keeps its readers waiting. */
    private static void aStoreThatHangsIsNotCalledGone() throws Exception {
        Path header = dir.resolve("second/store");
        Path saved = Files.move(header, dir.resolve("header"));
        Programs.succeed(SECONDS, List.of("mkfifo", header.toString()));
        try {
            assertThat(details()).contains("has timed out").doesNotContain("store lose");
            assertThat(run("store retire", "second").err())
                    .contains("a timeout")
                    .doesNotContain("store lose");
        } finally {
            Programs.shell(SECONDS, "exec 3<>'%s'; mv '%s' '%s'".formatted(header, saved, header));
        }
    }

    private static void statusBlamesNoStoreForAMissingDevice() throws IOException {
        Path away = Files.move(volume.meta(), dir.resolve("meta.away"));
        try {
            assertThat(details())
                    .contains("counting the files that the store lacks has failed")
                    .contains(volume.meta().toString())
                    .doesNotContain("cannot be reached");
            assertThat(details()).containsPattern("lacks has failed: .*metadata device");
        } finally {
            Files.move(away, volume.meta());
        }
    }

    @Test
    @Order(2)
    void rulesAndOptionsCallStoresByName() throws Exception {
        limit("limited*", "old");
        write("limited-1");
        write("limited 2");
        write("limited-deleted");
        try (OutputStream nameless = Files.newOutputStream(root.resolve("nameless"))) {
            nameless.write(1);
            Files.delete(root.resolve("nameless"));
            assertThat(run("run", "--once"))
                    .as("a deleted file that is open is no trouble")
                    .extracting(InProcess.Result::exitCode, InProcess.Result::err)
                    .containsExactly(0, "");
        }
        awaitState("limited-1", "copies", 1);
        assertThat(succeedAsUser("state", "--copies", file("limited-1")))
                .isEqualTo("%1$s: old: not verified yet\n%1$s: second: no copy\n".formatted(file("limited-1")));
        assertThat(succeed("verify", "--store", "old", "--all")).contains("verified 6 objects");
        assertThat(succeed("verify", "--store", "second", "--all")).contains("verified 3 objects");

        succeed("release", "--store", "old", file("limited-1"), file("limited 2"));
        withInput("printf '%s\\0' \"$PWD/limited 2\"", "stage", "--store", "old", "-0", "-");
        assertThat(state("limited 2")).doesNotContainEntry("state", "offline");
        assertThat(state("limited-1")).containsEntry("state", "offline");

        write("limited-open");
        succeed("run", "--once");
        assertThat(succeed("stage", "--store", "old", file("limited 2")))
                .contains("1 file was staged or already online");
        InProcess.Result missing = run("stage", "--store", "old", file("no-such-file"));
        assertThat(missing.exitCode()).isOne();
        assertThat(missing.out()).doesNotContain("staged");
        succeed("release", "--store", "old", file("limited-open"));
        try (var _ = Files.newInputStream(root.resolve("limited-open"))) {
            Files.delete(root.resolve("limited-open"));
            assertThat(succeed("verify", "--store", "second", "--all"))
                    .as("a released file that is deleted and still open, as by an NFS server")
                    .contains("damaged or missing 0");
        }
    }

    @Test
    @Order(3)
    void commandsFindTheStoresOfTheVolume() throws Exception {
        long then = Instant.now().getEpochSecond();
        earlier = "@" + then;
        // States are told apart by seconds.
        await().until(() -> Instant.now().getEpochSecond() > then);
        Files.delete(root.resolve("deleted"));
        Files.delete(root.resolve("limited-deleted"));
        Files.writeString(root.resolve("changed"), "second version");
        succeed("run", "--once");

        assertThat(details()).containsSubsequence("store     old", "store     second");
        assertThat(details())
                .containsPattern("old +active +nothing +none")
                .containsPattern("second +active +nothing +none")
                .doesNotContain("position");
        theSummaryShowsWhatTheCatalogIsDoing();
        assertThat(status()).contains(place("old"), place("second"));
        aCopyOfAStoreIsNotWellEvenWithoutAnAgent();
        assertThat(succeed("verify", "--budget", "1G")).contains(place("old"), place("second"));
        assertThat(succeed("ls", "--at", earlier, root.toString())).contains("deleted");
        assertThat(succeed("ls", root.toString())).contains("present").doesNotContain("deleted");

        assertThat(restorePath("deleted")).hasContent("deleted");
    }

    private static void theSummaryShowsWhatTheCatalogIsDoing() throws IOException {
        Path report = dir.resolve("second/status/other");
        AgentStatus.Catalog catalog = new AgentStatus.Catalog("", 0, 0, "inodes read: 5 of 9", "too many changes");
        try (ArchiveStore second = ArchiveStore.open(dir.resolve("second"), 1)) {
            second.statuses()
                    .save(
                            "other",
                            TestStatus.report(
                                    Instant.now().getEpochSecond() + 1,
                                    true,
                                    false,
                                    AgentStatus.Cold.NONE,
                                    new AgentStatus.Duties(false, catalog, null)));
        }
        assertThat(details()).contains("inodes read: 5 of 9", "too many changes");
        Files.delete(report);
    }

    private static void aCopyOfAStoreIsNotWellEvenWithoutAnAgent() throws Exception {
        Programs.shell(SECONDS, "cd '%s'; cp -a second copy".formatted(dir));
        write("after-the-copy");
        succeed("run", "--once");
        Programs.shell(SECONDS, "cd '%s'; mv second real; mv copy second".formatted(dir));
        try {
            for (String output : List.of(status(), details())) {
                assertThat(output).contains(HostName.now() + " cannot use the store fully: this host sees a copy");
            }
            assertThat(Programs.observe("metrics")).contains("fault=\"replica\"} 1");
        } finally {
            Programs.shell(SECONDS, "cd '%s'; rm -r second; mv real second".formatted(dir));
        }
    }

    @Test
    @Order(4)
    void aRetiredStoreCanBeRemoved() throws Exception {
        startAgent(agent);
        add("new");
        assertThat(succeed("store retire", "old")).contains("may be switched off");
        Files.move(dir.resolve("old"), dir.resolve("old.away"));
        assertThat(succeed("store retire", "old")).contains("may be switched off");
        assertThat(details()).containsPattern("old +retired");

        assertThat(root.resolve("limited-1")).hasContent("limited-1");
        assertThat(root.resolve("present")).hasContent("present");
        eventually(() -> assertThat(InProcess.run("archive", "undelete", file("limited-deleted")))
                .extracting(InProcess.Result::exitCode)
                .isEqualTo(0));
        assertThat(root.resolve("limited-deleted")).hasContent("limited-deleted");
        assertThat(restorePath("changed")).hasContent("changed");
        assertThat(restorePath("limited-deleted")).hasContent("limited-deleted");
        agent.stop();
        succeed("run", "--once");
        assertThat(status()).containsPattern("new +active .* never ").doesNotContain("fewer copies");
        succeed("verify", "--all");
        assertThat(status()).containsPattern("new +active .* ago ");
        aRetiredStoreIsNeededWhileItsHeirIsLost();
    }

    private static void aRetiredStoreIsNeededWhileItsHeirIsLost() throws IOException {
        String advice = "scoutfs archive store accept old";
        assertThat(run("store lose", "--force", "new").err()).contains(advice);
        succeed("settings", "--unset", "min-copies");
        assertThat(details()).contains("min-copies is 2, but the volume has 1");
        ArchiveAgent.acceptOneCopy(root);
        for (String command : List.of("store retire", "store lose")) {
            InProcess.Result refused = run(command, "old");
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.err()).contains(advice);
        }
        assertThat(run("store add", "new", place("new")).err()).contains("is lost", "store accept new");
        Files.move(dir.resolve("new"), dir.resolve("moved"));
        assertThat(run("store accept", "new").err()).contains("If it has moved");
        assertThat(succeed("store add", "new", place("moved"))).contains("it stays lost");
        assertThat(succeed("store accept", "new")).contains("its agents archive into it");
        Files.move(dir.resolve("moved"), dir.resolve("new"));
        add("new");
    }

    @Test
    @Order(5)
    void pruneKeepsAsMuchOfThePastAsTheVolumeSays() throws Exception {
        succeed("prune");
        assertThat(restorePath("deleted")).hasContent("deleted");
        succeed("settings", "--keep-past", "0", "--force");
        succeed("prune");
        succeed("ls", "--at", earlier, root + "/deleted");
        succeed("prune", "--now");
        assertThat(run("ls", "--at", earlier, root + "/deleted").exitCode()).isOne();
    }

    @Test
    @Order(6)
    void aLostStoreLeavesOnlyItsOwnFilesBehind() throws Exception {
        add("doomed");
        limit("only-doomed", "doomed");
        write("only-doomed");
        succeed("run", "--once");
        succeed("release", "--store", "doomed", file("only-doomed"), file("present"));
        InProcess.Result refused = run("store lose", "doomed");
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("answers", "retire");

        Files.move(dir.resolve("doomed"), dir.resolve("doomed.away"));
        assertThat(succeed("store lose", "doomed")).contains("is lost");
        assertThat(status()).contains("not known yet whether it had the only copy");
        assertThat(status()).doesNotContain("fewer copies").containsPattern("doomed +lost");
        assertThat(Programs.observe("status", "--store", dir.resolve("new").toString()))
                .contains("not known yet whether it had the only copy");
        startAgent(agent);
        awaitStranded("only-doomed");
        eventually(() -> assertThat(status()).doesNotContain("not known yet whether"));
        eventually(() -> assertThat(status()).contains("only-doomed"));
        awaitState("present", "copies", 2);
        assertThat(root.resolve("present")).hasContent("present");
        assertThatThrownBy(() -> Files.readString(root.resolve("only-doomed"))).isInstanceOf(IOException.class);
        agent.stop();
        Files.delete(root.resolve("only-doomed"));
    }

    @Test
    @Order(7)
    void anAgentWithStoresOrSettingsInItsOptionsNamesTheCommandsAndEnds() throws Exception {
        String before = knownStores();
        InProcess.Result refused = run(
                "run",
                "--once",
                "--store=" + place("new"),
                "-s",
                "doomed",
                "-s",
                place("it's cold"),
                "-s",
                "/other/it's cold",
                "--high-water",
                "85",
                "--release-after=30d");

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err().replace(" -p " + root, "").replace(dir.toString(), "DIR"))
                .startsWith("""
                    # only to take back the lost store: scoutfs archive store accept doomed
                    scoutfs archive store add it-s-cold 'DIR/it'"'"'s cold'
                    scoutfs archive store add it-s-cold-2 '/other/it'"'"'s cold'
                    scoutfs archive settings --high-water 85 --release-after 30d --unset low-water
                    """)
                .contains("remove these options");
        assertThat(knownStores()).isEqualTo(before);
        assertThat(run("run", "--store", place("new"), "--onec").err()).contains("Unknown option: '--onec'");
    }

    @Test
    @Order(8)
    void aDrillFindsTheOtherStoreAndWritesToNone() throws Exception {
        limit("only-second", "second");
        write("only-second");
        succeedAsUser("pin", "--for", "1w", "--no-wait", file("present"));
        succeed("run", "--once");
        volume.unmount();
        volume.check();

        String before = listStores();
        assertThat(restore("drill", "--drill").exitCode()).isZero();
        onRestored("drill", top -> {
            assertThat(top.resolve("only-second")).hasContent("only-second");
            assertThat(succeedAsUser("state", top + "/present")).contains("pinned until");
        });
        assertThat(listStores()).isEqualTo(before);

        InProcess.Result only = restore("only", "--drill", "--only");
        assertThat(only.exitCode()).as("%s", only).isEqualTo(3);
        assertThat(only.out()).contains("/only-second");
    }

    @Test
    @Order(9)
    void aRestoreSaysWhichStoreIsMissingAndItsFilesWaitForIt() throws Exception {
        Files.move(dir.resolve("second"), dir.resolve("second.away"));
        InProcess.Result restored = restore("restored");
        assertThat(restored.err()).as("%s", restored).contains(place("second"), "archive store accept");

        Files.move(dir.resolve("second.away"), dir.resolve("second"));
        onRestored("restored", top -> {
            assertThat(top.resolve("changed")).hasContent("second version");
            assertThat(top.resolve("only-second")).hasContent("only-second");

            assertThat(succeedAsUser("store", "accept", "-p", top.toString(), "second"))
                    .contains("copy them within keep-past", "its agents archive into it");
            Programs.shell(SECONDS, "echo later > '%s/later'".formatted(top));
            await("the running agent archives into the accepted store")
                    .atMost(2, TimeUnit.MINUTES)
                    .pollInterval(1, TimeUnit.SECONDS)
                    .until(() ->
                            succeedAsUser("state", "--json", top + "/later").contains("\"copies\":2"));
        });
    }

    private static String place(String store) {
        return dir.resolve(store).toString();
    }

    private static String file(String name) {
        return root.resolve(name).toString();
    }

    private static void write(String name) throws IOException {
        Files.writeString(root.resolve(name), name);
    }

    private static void add(String store, String... options) {
        succeed(
                "store add",
                Stream.concat(Stream.of(store, place(store)), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Sets one rule, which sends some files to one store. */
    private static void limit(String files, String store) throws IOException {
        String rule = "[[rule]]\nfiles = '%s'\nstores = ['%s']\n".formatted(files, store);
        succeed(
                "rules",
                "--set",
                Files.writeString(dir.resolve("rules.toml"), rule).toString());
    }

    private static void startAgent(ArchiveAgent which) throws IOException {
        which.start("--interval", "1s");
    }

    /** Runs a command of {@code scoutfs archive} on the volume. */
    private static InProcess.Result run(String command, String... more) {
        return InProcess.run(Stream.of(("archive " + command).split(" "), new String[] {"-p", root.toString()}, more)
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }

    private static String succeed(String command, String... more) {
        return outputOf(run(command, more));
    }

    /** Runs one of the commands that find the volume by their files. */
    private static String succeedAsUser(String... words) {
        return outputOf(InProcess.run(
                Stream.concat(Stream.of("archive"), Stream.of(words)).toArray(String[]::new)));
    }

    private static String outputOf(InProcess.Result result) {
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result.out();
    }

    /** Runs a command at the top of the volume, with the output of a script as its input. */
    private static void withInput(String script, String... words) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("sh", "-ec", "cd \"$0\"; " + script + " | \"$@\"", root.toString()));
        command.addAll(CommandJvm.command("archive"));
        command.addAll(List.of(words));
        Programs.succeed(SECONDS, command);
    }

    private static String status() throws IOException, InterruptedException {
        return Programs.observe("status");
    }

    private static String details() {
        return InProcess.run("status", "--long", root.toString()).out();
    }

    private static String knownStores() {
        return details().lines().filter(line -> line.startsWith("  store  ")).collect(Collectors.joining("\n"));
    }

    private static Map<String, Object> state(String name) throws IOException {
        return JsonLines.parse(
                        InProcess.run("archive", "state", "--json", file(name)).out())
                .getFirst();
    }

    private static void awaitState(String name, String field, Object value) {
        eventually(() ->
                assertThat(state(name).get(field)).as("%s of %s", field, name).hasToString(value.toString()));
    }

    private static void awaitStranded(String name) {
        eventually(() -> {
            assertThat(details()).contains("stranded  /" + name);
            assertThat(details()).contains("1 released file is only in stores that are no longer used");
        });
        assertThat(InProcess.run("archive", "state", file(name)).out()).contains("no longer uses");
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .pollInterval(250, TimeUnit.MILLISECONDS)
                .untilAsserted(check);
    }

    /** Returns a copy of a file as it was at {@link #earlier}. */
    private static Path restorePath(String name) throws IOException {
        Path into = Files.createTempDirectory(root, "back");
        succeedAsUser("undelete", "--at", earlier, root + "/" + name, "--into", into.toString());
        return into.resolve(name);
    }

    private static String listStores() throws Exception {
        return Programs.succeed(SECONDS, List.of("find", place("new"), place("second"), "-printf", "%p %C@\n"));
    }

    /** Restores the volume into a directory, and names only the store {@code new}. */
    private static InProcess.Result restore(String directory, String... options) throws Exception {
        TestVolume images = TestVolume.existing(Files.createDirectory(dir.resolve(directory)));
        Programs.shell(SECONDS, "truncate -s 64G '%s' '%s'".formatted(images.meta(), images.data()));
        List<String> words = new ArrayList<>(List.of("archive", "restore", "--store", place("new")));
        words.addAll(List.of(options));
        words.addAll(List.of(images.meta().toString(), images.data().toString()));
        return InProcess.run(words.toArray(String[]::new));
    }

    /** Mounts a restored volume, and gives it an agent without options. */
    private static void onRestored(String directory, ThrowingConsumer<Path> check) throws Exception {
        try (TestVolume restored = TestVolume.existing(dir.resolve(directory));
                ArchiveAgent its = ArchiveAgent.withoutStore(restored.mountPoint(), dir.resolve("agent.log"))) {
            restored.mount("");
            startAgent(its);
            check.accept(restored.mountPoint());
            its.stop();
            restored.unmount();
        }
    }
}
