package org.scoutfs.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.util.ToolRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code hadoop fs}. */
@Tag("slow")
class ShellTest {
    @TempDir
    Path local;

    private static String run(int expected, String... arguments) throws Exception {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (PrintStream captured = new PrintStream(text, true, UTF_8)) {
            System.setOut(captured);
            System.setErr(captured);
            int status = ToolRunner.run(TestVolume.configuration(), new FsShell(), arguments);
            assertThat(status)
                    .describedAs("%s: %s", String.join(" ", arguments), text.toString(UTF_8))
                    .isEqualTo(expected);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        return text.toString(UTF_8);
    }

    @Test
    void works() throws Exception {
        Path file = Files.writeString(local.resolve("greeting"), "hello\n");
        Path back = local.resolve("back");
        String dir = TestVolume.ROOT + "shell";
        run(0, "-mkdir", "-p", dir + "/a");
        run(0, "-put", file.toString(), dir + "/a/f");
        run(1, "-put", file.toString(), dir + "/a/f");
        run(0, "-appendToFile", file.toString(), dir + "/a/f");
        assertThat(run(0, "-cat", dir + "/a/f")).isEqualTo("hello\nhello\n");
        run(0, "-chmod", "-R", "u=rwX,go-rwx", dir);
        run(0, "-chown", "nobody", dir + "/a/f");
        assertThat(run(0, "-ls", dir + "/a")).containsPattern("-rw------- +1 nobody +\\S+ +12 .*/shell/a/f");
        assertThat(run(0, "-du", "-s", dir)).startsWith("12 ");
        assertThat(run(0, "-stat", "%F %a %b %r %n", dir + "/a/f")).isEqualTo("regular file 600 12 1 f\n");
        run(0, "-setfattr", "-n", "user.k", "-v", "v", dir + "/a/f");
        assertThat(run(0, "-getfattr", "-d", dir + "/a/f")).contains("user.k=\"v\"");
        run(0, "-mv", dir + "/a/f", dir + "/g");
        run(0, "-get", dir + "/g", back.toString());
        assertThat(back).hasContent("hello\nhello\n");
        run(0, "-truncate", "6", dir + "/g");
        assertThat(run(0, "-count", dir)).containsPattern("2 +1 +6 ");
        assertThat(run(0, "-df", dir)).contains(TestVolume.ROOT.getAuthority());
        run(0, "-rm", "-r", "-skipTrash", dir);
        assertThat(run(1, "-ls", dir)).contains("No such file or directory");
    }
}
