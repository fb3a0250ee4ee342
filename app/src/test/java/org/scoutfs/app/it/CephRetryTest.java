package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code fence-ceph-rbd} with a stand-in for {@code ceph} that fails every other time. */
class CephRetryTest {
    @TempDir
    private Path dir;

    private Programs.Result run(String variable, String error) throws Exception {
        Path ceph = Files.writeString(dir.resolve("ceph"), """
            #!/bin/sh
            cd "${0%/*}"
            if [ ! -e failed ]; then touch failed; echo "$ERROR" >&2; exit 1; fi
            rm failed
            case $* in
            'osd dump')
                echo 'osd.0 up in'
                [ ! -e added ] || echo 'blocklist 192.0.2.1:0/0 expires 2036-01-01T00:00:07.5+0000' ;;
            'osd blocklist add 192.0.2.1 '*) touch added ;;
            *dump_blocklist) printf '[\\n"addr": "192.0.2.1:0",\\n"expire_time": "2036-01-01T00:00:07.5+0000"\\n]\\n' ;;
            esac
            """);
        Files.setPosixFilePermissions(ceph, PosixFilePermissions.fromString("rwxr-xr-x"));
        String path = "PATH=" + dir + ":" + System.getenv("PATH");
        String script = StorageNetwork.script("fence-ceph-rbd").toString();
        return Programs.run(60, List.of("env", path, "ERROR=" + error, variable + "=192.0.2.1", script));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Error EPERM: problem getting command descriptions from mon.",
                "RuntimeError: Can't contact mon for osd list"
            })
    void commandThatWasNotSentIsTriedAgain(String error) throws Exception {
        Programs.Result test = run("SCOUTFS_FENCED_TEST_IP", error);
        assertThat(test.exitCode()).as(test.output()).isZero();
        assertThat(dir.resolve("added")).doesNotExist();

        assertThat(run("SCOUTFS_FENCED_REQ_IP", error)).isEqualTo(new Programs.Result(0, ""));
        assertThat(dir.resolve("added")).exists();
    }

    @Test
    void otherErrorsAreShownAndFailTheFence() throws Exception {
        Programs.Result result = run("SCOUTFS_FENCED_REQ_IP", "Error EACCES: access denied");

        assertThat(result.output()).contains("Error EACCES: access denied");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(dir.resolve("added")).doesNotExist();
    }
}
