package org.scoutfs.app.fenced;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.Seeds;

/** The configuration as people save, paste and write it. */
class FencedConfigTest {
    @TempDir
    private Path dir;

    private Path script = Path.of("");

    @BeforeEach
    void makeScript() throws Exception {
        script = Files.writeString(dir.resolve("script"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private FencedConfig read(String text, Charset charset) throws Exception {
        return FencedConfig.read(Files.write(
                dir.resolve("fenced.conf"), text.replace("@", dir + "/").getBytes(charset)));
    }

    private FencedConfig read(String text) throws Exception {
        return read(text, StandardCharsets.UTF_8);
    }

    private static final String CLEAN = """
        # what to run
        SCOUTFS_FENCED_RUN=@script

        if true; then
          export SCOUTFS_FENCED_DELAY=1
        fi
        SCOUTFS_FENCED_RUN_ARGS="-i /key"
        """;

    private record Saved(String how, Charset charset, UnaryOperator<String> change) {
        @Override
        public String toString() {
            return how;
        }
    }

    static Stream<Saved> saved() {
        return Stream.of(
                new Saved("clean", StandardCharsets.UTF_8, text -> text),
                new Saved("CRLF", StandardCharsets.UTF_8, text -> text.replace("\n", "\r\n")),
                new Saved("CR", StandardCharsets.UTF_8, text -> text.replace("\n", "\r")),
                new Saved("no last newline", StandardCharsets.UTF_8, String::stripTrailing),
                new Saved("byte order mark", StandardCharsets.UTF_8, text -> "\ufeff" + text),
                new Saved("mark and CRLF", StandardCharsets.UTF_8, text -> "\ufeff" + text.replace("\n", "\r\n")),
                new Saved("UTF-16", StandardCharsets.UTF_16LE, text -> "\ufeff" + text.replace("\n", "\r\n")),
                new Saved("UTF-16, big end first", StandardCharsets.UTF_16BE, text -> "\ufeff" + text),
                new Saved(
                        "no-break indents",
                        StandardCharsets.UTF_8,
                        text -> text.replace("  export ", "\u00a0 export\u00a0")),
                new Saved(
                        "indented all over", StandardCharsets.UTF_8, text -> text.replace("\nSC", "\n\u00a0\u00a0SC")),
                new Saved(
                        "blank after a value",
                        StandardCharsets.UTF_8,
                        text -> text.replace("DELAY=1", "DELAY='1\u00a0'")));
    }

    @ParameterizedTest
    @MethodSource("saved")
    void meansTheSameHoweverItWasSaved(Saved saved) throws Exception {
        FencedConfig config = read(saved.change().apply(CLEAN), saved.charset());

        assertThat(config.script()).isEqualTo(script);
        assertThat(config.arguments()).containsExactly("-i", "/key");
        assertThat(config.delayMs()).isEqualTo(1000);
    }

    @Test
    void whatMayBeMeantStays() throws Exception {
        FencedConfig config = read("SCOUTFS_FENCED_RUN=@script\nSCOUTFS_FENCED_RUN_ARGS='-i\u00a0/key \u2013x a\r'\n");

        assertThat(config.arguments()).containsExactly("-i\u00a0/key", "\u2013x", "a\r");
    }

    /** Text in quotes, and where the file is: neither may change for a file that works. */
    @Test
    void aScriptThatWorksIsLeftAlone() throws Exception {
        FencedConfig config = read("""
            SCOUTFS_FENCED_RUN=$(dirname "${BASH_SOURCE[0]}")/script
            SCOUTFS_FENCED_RUN_ARGS=("a\r
            b" "$(cat)" "\u00fc")
            """);

        assertThat(config.arguments()).containsExactly("a\r\nb", "", "\u00fc");
    }

    @Test
    void theScriptGetsBytesThatAreNoUtf8() throws Exception {
        FencedConfig config = read(
                "SCOUTFS_FENCED_RUN=@script\n"
                        + "export OUT=@out W='p\u00e4ss' E='line\n"
                        + "'\n"
                        + "SCOUTFS_FENCED_RUN_ARGS='k\u00e4y'\n",
                StandardCharsets.ISO_8859_1);
        Files.writeString(script, "#!/bin/sh\nprintf '%s|' \"$W\" \"$E\" \"$@\" > \"$OUT\"\n");

        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        int status = config.run(
                new RequestScan.PendingFence(dir, "f.1.r.2", "0a", "10.0.0.7", "client_recovery"),
                new FencedService.FencedLog(nowhere, nowhere));

        assertThat(status).isZero();
        assertThat(Files.readString(dir.resolve("out"), StandardCharsets.ISO_8859_1))
                .isEqualTo("p\u00e4ss|line\n|k\u00e4y|");
    }

    @ParameterizedTest
    @CsvSource({"1,1000", "0.5,500", ".25,250", "2s,2000", "1m,60000", "' 3 ',3000"})
    void takesTimesAsSleepDoes(String text, long ms) throws Exception {
        assertThat(read("SCOUTFS_FENCED_RUN=@script\nSCOUTFS_FENCED_DELAY='" + text + "'\n")
                        .delayMs())
                .isEqualTo(ms);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "", "x", "1,5", "NaN", "2 d", "2d", "0x1p3", "1 000"})
    void refusesWhatIsNoTime(String text) {
        assertThatThrownBy(() -> read("SCOUTFS_FENCED_RUN=@script\nSCOUTFS_FENCED_RUN_TIMEOUT='" + text + "'\n"))
                .isInstanceOf(FencedConfig.Unusable.class)
                .hasMessage(
                        "SCOUTFS_FENCED_RUN_TIMEOUT '" + text + "' is not a number of seconds above 0 and up to a day");
    }

    private static final String CHARACTERS = "0179.smhd+-ex \t\n\r\u00a0\u2013\u00e9\u20ac$`\"\\{}()/=#*?";

    /** In single quotes, so that bash runs none of it. */
    @Test
    @Tag("slow")
    void anyValueIsTakenOrRefusedInOneSentence() throws Exception {
        SplittableRandom random = new SplittableRandom(Seeds.next("FencedConfigTest"));
        int refused = 0;
        for (int round = 0; round < 50; round++) {
            String value = random.ints(random.nextInt(6), 0, CHARACTERS.length())
                    .mapToObj(at -> CHARACTERS.substring(at, at + 1))
                    .collect(Collectors.joining());
            String name = List.of("DELAY", "RUN_TIMEOUT", "RUN_ARGS", "RUN").get(random.nextInt(4));
            try {
                FencedConfig config = read("SCOUTFS_FENCED_RUN=@script\nSCOUTFS_FENCED_" + name + "='" + value + "'\n");
                assertThat(config.delayMs()).as("%s '%s'", name, value).isBetween(1L, 86_400_000L);
                assertThat(config.script()).as("%s '%s'", name, value).isEqualTo(script);
            } catch (FencedConfig.Unusable e) {
                refused++;
                assertThat(e.getMessage()).contains("SCOUTFS_FENCED_" + name).doesNotContain("Exception");
            }
        }
        assertThat(refused).isBetween(1, 49);
    }

    private static final Map<String, List<String>> REFUSED = Map.of(
            "SCOUTFS_FENCED_RUN=/no\u00a0script",
            List.of("is not an executable file", "U+00A0, NO-BREAK SPACE"),
            "SCOUTFS_FENCED_RUN=\u201c@script\u201d",
            List.of("U+201C, LEFT DOUBLE QUOTATION MARK"),
            "SCOUTFS_FENCED_RUN=",
            List.of("SCOUTFS_FENCED_RUN is not set in", "fenced.conf"),
            "if true; then\r\n",
            List.of("is not a valid bash script"),
            "S\0C\0O\0",
            List.of("has a NUL character", "save it as UTF-8"));

    @Test
    void namesTheCauseOfARefusal() {
        REFUSED.forEach((text, words) -> assertThatThrownBy(() -> read(text))
                .as(text)
                .isInstanceOf(FencedConfig.Unusable.class)
                .hasMessageContainingAll(words.toArray(String[]::new)));
    }
}
