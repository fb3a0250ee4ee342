package org.scoutfs.app.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.Main;
import org.scoutfs.app.TypedWords;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The part of {@link OddNamesIT} that runs in a JVM with a small heap. Each argument of each command in the table gets
 * a name with control characters and a file of 64 GiB, with endless standard input. Then the commands that see users'
 * files work on such names, on extreme times and on a deep tree. It prints what is wrong, and then ends with 1.
 */
final class EveryCommand {
    /** A newline that gets through starts a line with FORGED. */
    static final String NAME = "a\033[2J\r\u009b\u202e\udce9\nFORGED";

    private static final String SHOWN = "a\\x1b[2J\\x0d\\x9b\\u{202e}\\xe9\\x0aFORGED";
    private static final Pattern RAW = Pattern.compile("[\033\r\u009b\u202e\udce9]|\nFORGED");
    private static final long SECONDS = 300;

    /** These take any name for a place to fill, or for a part of a host to look at. */
    private static final Set<String> NOT_RUN = Set.of("demo", "simulate", "support");

    /** Their standard output has a format that the kernel module's commands or sha256sum demand. */
    private static final Pattern EXACT = Pattern.compile("(ino-path|get-referring-entries|archive state --sums) .*");

    /** A command line, its exit code, a text that it prints, and what standard input repeats forever. */
    private record Row(String command, int exitCode, String text, String input) {
        Row(String command, int exitCode, String text) {
            this(command, exitCode, text, "\0");
        }
    }

    private static final List<Row> ROWS = List.of(
            new Row("demo @missing", 1, "\\x0aFORGED"),
            new Row("tape simulate @missing", 1, "\\x0aFORGED"),
            new Row("support -o @missing", 1, SHOWN),
            new Row("quota-restore -p @mnt", 1, "limit of 32 MiB"),
            new Row("fenced -c @huge", 1, "limit of 4 MiB"),
            new Row("archive rules -p @mnt --set -", 1, "48 KiB"),
            new Row("archive rules -p @mnt --set @huge", 1, "48 KiB"),
            new Row("archive state -", 1, "NUL bytes"),
            new Row("archive state -", 1, "limit of 32 KiB", "x"),
            new Row("archive log -", 1, "limit of 32 KiB", "x"),
            new Row("archive stage -p @mnt --store @store -", 1, "limit of 256 MiB", "x\n"),
            new Row("ino-path -p @mnt @ino", 0, NAME),
            new Row("get-referring-entries -p @mnt @ino", 0, NAME),
            new Row("archive state --sums @tree", 0, "\033[2J\\r"),
            new Row("stat @far", 0, ""),
            new Row("get-attr-x @far", 0, ""),
            new Row("usage --depth 2 @tree", 0, SHOWN),
            new Row("archive state @tree", 0, SHOWN),
            new Row("archive state --json @tree", 0, "\\u009b\\u202e\\udce9\\nFORGED"),
            new Row("archive state --explain @file @far", 0, SHOWN),
            new Row("archive ls @tree/@name", 0, "@9223372036854775807"),
            new Row("archive ls @tree/@name", 0, SHOWN + " -> " + SHOWN),
            new Row("archive ls @tree/gone@name", 1, SHOWN),
            new Row("archive log @file @far", 0, SHOWN),
            new Row("archive log @tree/@name/far", 0, "@9223372036854775807"),
            new Row("archive rules -p @mnt --dry-run --set @rules", 0, ""),
            new Row("archive verify -p @mnt @tree", 0, ""),
            new Row("archive release @tree", 0, "6 files released"),
            new Row("archive stage @tree", 0, "6 files online"),
            new Row("archive release -p @mnt --dry-run @tree", 0, SHOWN),
            new Row("archive release -p @mnt --store @store @tree", 0, ""),
            new Row("archive stage -p @mnt --store @store @tree", 0, "6 files were"),
            new Row("archive pin --for 1h @tree", 0, "6 files pinned"),
            new Row("archive pin --cancel @tree", 0, "6 files unpinned"),
            new Row("archive undelete @tree --into @out --dry-run", 0, SHOWN),
            new Row("archive undelete @tree --into @out", 0, ": 7 files"),
            new Row("archive stage -p @mnt --store @store @out/tree", 1, "dd/leaf is not on the volume"),
            new Row("copy @out/tree @mnt/in", 0, ": 7 files"),
            new Row("copy @tree @out/copy", 0, ": 7 files"),
            new Row("remove @mnt/in", 0, "7 files"),
            new Row("remove @tree/@name", 0, SHOWN),
            new Row("archive ls --deleted @tree", 0, SHOWN),
            new Row("archive undelete @tree/@name", 0, SHOWN),
            new Row("remove @tree/deep", 0, "2,001 directories"),
            new Row("archive undelete @tree/deep", 0, "2,001 directories"),
            new Row("archive state @tree/deep", 0, "dd/leaf"));

    private final Map<String, String> places;
    private final Path huge;
    private boolean failed;

    private EveryCommand(Path dir, Path mount) throws IOException {
        String odd = mount + "/tree/" + NAME;
        huge = dir.resolve("huge");
        places = Map.ofEntries(
                Map.entry("@missing", "/proc/" + NAME),
                Map.entry("@huge", huge.toString()),
                Map.entry("@store", dir + "/store"),
                Map.entry("@rules", dir + "/rules"),
                Map.entry("@out", dir + "/out"),
                Map.entry("@mnt", mount.toString()),
                Map.entry("@tree", mount + "/tree"),
                Map.entry("@file", odd + "/" + NAME),
                Map.entry("@far", odd + "/far"),
                Map.entry("@name", NAME),
                Map.entry("@ino", String.valueOf(Files.getAttribute(NameText.path(odd), "unix:ino"))));
    }

    /** @param args the directory of the test, and the mount point */
    public static void main(String[] args) throws Exception {
        EveryCommand all = new EveryCommand(Path.of(args[0]), Path.of(args[1]));
        for (CommandSpec command :
                TypedWords.leaves(Main.commandLine().getCommandSpec()).toList()) {
            if (!NOT_RUN.contains(command.name())) {
                all.tryArguments(command);
            }
        }
        for (Row row : ROWS) {
            all.tryRow(row);
        }
        System.exit(all.failed ? 1 : 0);
    }

    private void tryArguments(CommandSpec command) throws IOException, InterruptedException {
        for (ArgSpec argument : command.args()) {
            if (argument.arity().max() > 0 && TypedWords.isName(argument)) {
                for (String value : List.of("@missing", "@huge")) {
                    String[] words = TypedWords.words(command, argument, expanded(value));
                    InProcess.Result result = run(words, "\0");
                    check(String.join(" ", words), result, result.out() + result.err());
                }
            }
        }
    }

    private void tryRow(Row row) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(row.command.split(" ")));
        words.replaceAll(this::expanded);
        InProcess.Result result = run(words.toArray(String[]::new), row.input);
        check(row.command, result, (EXACT.matcher(row.command).matches() ? "" : result.out()) + result.err());
        if (result.exitCode() != row.exitCode || !(result.out() + result.err()).contains(row.text)) {
            wrong(row.command, "expected exit code " + row.exitCode + " and '" + row.text + "'", result);
        }
    }

    private String expanded(String word) {
        String text = word;
        for (Map.Entry<String, String> place : places.entrySet()) {
            text = text.replace(place.getKey(), place.getValue());
        }
        return text;
    }

    private InProcess.Result run(String[] words, String input) throws IOException, InterruptedException {
        // The last command may have written to it.
        Files.deleteIfExists(huge);
        try (RandomAccessFile file = new RandomAccessFile(huge.toFile(), "rw")) {
            file.setLength(64L << 30);
        }
        @SuppressWarnings("InputStreamSlowMultibyteRead")
        InputStream endless = new InputStream() {
            private long count;

            @Override
            public int read() {
                return input.charAt((int) (count++ % input.length()));
            }
        };
        try {
            return CompletableFuture.supplyAsync(
                            () -> InProcess.run(Main.commandLineFor(words), endless, words),
                            task -> Thread.ofPlatform().daemon().start(task))
                    .get(SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new InProcess.Result("", e.toString(), -1);
        }
    }

    private void check(String command, InProcess.Result result, String shown) {
        if (RAW.matcher(shown).find()) {
            wrong(command, "a name is printed raw", result);
        } else if (shown.contains("Exception") || shown.contains("\tat ")) {
            wrong(command, "it crashes or does not end", result);
        }
    }

    private void wrong(String command, String what, InProcess.Result result) {
        failed = true;
        String said = (result.err() + result.out()).replaceAll("(dd/){9,}+", "dd/.../");
        // The command print closes standard output.
        System.err.println(ShownText.of(command + ": " + what + "; got " + result.exitCode() + " and "
                + said.substring(0, Math.min(said.length(), 600)).replace("\n", " | ")));
    }
}
