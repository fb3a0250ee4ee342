package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.past.WrittenStates;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.format.PinLimits;
import org.scoutfs.mount.DeviceCheck;
import picocli.CommandLine;

/** What {@code restore} leaves on two devices, and what it says of them. */
@Tag("slow")
class RestoreVolumeTest {
    @TempDir
    private Path dir;

    private WrittenStates states;
    private Path meta;
    private Path data;

    @BeforeEach
    void makeStoreAndDevices() throws IOException {
        states = new WrittenStates(dir.resolve("store"));
        meta = dir.resolve("meta");
        data = dir.resolve("data");
        for (Path device : new Path[] {meta, data}) {
            try (RandomAccessFile file = new RandomAccessFile(device.toFile(), "rw")) {
                file.setLength(64L << 30);
            }
        }
    }

    private String[] words(String... first) {
        return Stream.concat(
                        Stream.of(first),
                        Stream.of("-s", dir + "/store", "-Q", "0,127.0.0.1,42000", meta.toString(), data.toString()))
                .toArray(String[]::new);
    }

    @Test
    void aRestoreThatIsCutOffLeavesNoVolume() throws Exception {
        states.create("/thesis", "not archived");
        states.publish();
        StringWriter err = new StringWriter();
        StringWriter failing = new StringWriter() {
            @Override
            public void write(String text, int offset, int length) {
                if (text.contains("/thesis")) {
                    throw new IllegalStateException("cut off");
                }
            }
        };

        assertThat(new CommandLine(new RestoreCommand())
                        .setOut(new PrintWriter(failing))
                        .setErr(new PrintWriter(err))
                        .execute(words()))
                .isEqualTo(1);

        assertThatThrownBy(() -> DeviceCheck.check(meta, data, false))
                .hasMessageContainingAll("restore has not finished", "--force");
        assertThat(err.toString()).contains("cannot be mounted", "--force");
        assertThat(InProcess.run("prepare-empty-data-device", meta.toString(), data.toString())
                        .err())
                .contains("restore has not finished");
        InProcess.Result checked = InProcess.run("check", meta.toString(), data.toString());
        assertThat(checked.exitCode()).isNotZero();
        assertThat(checked.out() + checked.err()).contains("restore has not finished");
        assertThat(InProcess.run(words("archive", "restore")).err()).contains("restore has not finished", "--force");

        InProcess.Result again = InProcess.run(words("archive", "restore", "--force"));
        assertThat(again.exitCode()).as(again.err()).isEqualTo(3);
        assertThat(again.err()).doesNotContain("--force");
        DeviceCheck.check(meta, data, false);
        assertThat(InProcess.run("check", meta.toString(), data.toString()).exitCode())
                .isZero();
    }

    @Test
    void namesTheStoresOfRulesThatAreElsewhereOrMissing() throws Exception {
        long id = states.stores.getFirst().id();
        Map<String, Long> ids = Map.of("/old/one", id, "/old/two", id + 1, dir + "/store", id);
        String text = "[[rule]]\nstores = ['/old/one', '/old/two', '%s/store']\n".formatted(dir);
        states.link("", states.remove(""))
                .xattrs
                .put(PinLimits.RULES, StoredRules.encode(text, new StoredRules.Names(_ -> null, ids::get), 1));
        states.publish();

        InProcess.Result result = InProcess.run(words("archive", "restore"));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err().lines().filter(line -> line.contains("the rules")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("'/old/one', which is now " + dir + "/store"),
                        line -> assertThat(line).contains("'/old/two', which this restore lacks"));
    }
}
