package org.scoutfs.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.testing.Needs;

/** A mount for root only has fewer users, but its files behave as on any other. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnlyRootTest {
    private static final int PORT = 24_563;
    private static final int EACCES = 13;

    /** What {@code s} prints of a file. */
    private static final String BEGIN = """
        mkdir -p $1 && cd $1 || exit
        s() { stat -c '%n %A %u %g' "$@"; }
        ok() { "$@" > /dev/null 2>&1 && echo "yes: $*" || echo "no: $*"; }
        """;

    @TempDir
    private static Path base;

    private Host host;
    private Mount volume;

    @BeforeAll
    void open() throws Exception {
        Needs.fuse();
        host = Host.system();
        volume = MemoryVolume.mount(host, PORT);
    }

    @AfterAll
    void close() throws Exception {
        if (volume != null) {
            volume.close();
            host.close();
        }
    }

    private FuseMount mount(FuseOptions options) throws IOException {
        return FuseMount.mount(volume.vfs(), base, options, host, volume.counters());
    }

    /**
     * On an ordinary mount and on one of root, each time in a directory of its own. @return what it printed, which is
     * always the same
     */
    private String everywhere(String name, String script, String... prefix) throws Exception {
        FuseOptions ordinary = FuseOptions.of("only-root-test");
        FuseOptions onlyRoot = ordinary.withAllowOther(false);
        List<String> printed = new ArrayList<>();
        for (FuseOptions options : List.of(ordinary, onlyRoot)) {
            try (FuseMount _ = mount(options)) {
                printed.add(run(base.resolve(name + printed.size()), script, prefix));
            }
        }
        assertThat(printed.get(1)).as("for root only").isEqualTo(printed.get(0));
        return printed.get(0);
    }

    private static String run(Path directory, String script, String... prefix) throws Exception {
        List<String> command = new ArrayList<>(List.of(prefix));
        command.addAll(List.of("sh", "-c", BEGIN + script, "sh", directory.toString()));
        Process process =
                new ProcessBuilder(command).directory(new java.io.File("/")).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void listsChangeModesAtOnce() throws Exception {
        Needs.programs("setfacl", "getfacl");
        assertThat(everywhere("lists", """
            cp /bin/true f && chmod 755 f && ok ./f
            setfacl -m u::rw,g::r,o::r f && ok ./f
            setfacl -m u:1000:rwx f && s f && getfacl -cn f | tr '\\n' ' '
            setfacl -b f && s f
            mkdir d && setfacl -d -m u:1000:rwx,o::- d && umask 077 && touch d/f && mkdir d/d && s d/f d/d
            """)).isEqualTo("""
                yes: ./f
                no: ./f
                f -rw-rwxr-- 0 0
                user::rw- user:1000:rwx group::r-- mask::rwx other::r--  f -rw-r--r-- 0 0
                d/f -rw-rw---- 0 0
                d/d drwxrwx--- 0 0
                """);
    }

    @Test
    void rootMayDoWhatItMayElsewhere() throws Exception {
        assertThat(everywhere("rights", """
            cp /bin/true f && chown 1000:1000 f && chmod 0 f
            ok test -r f; ok test -w f; ok test -x f; ok ./f; chmod 010 f; ok test -x f; ok ./f
            mkdir d && echo x > d/f && chown -R 1000:1000 d && chmod 0 d d/f
            ok cat d/f; ok ls d; ok touch d/g; ok rm d/g; (ok cd d)
            chmod 1777 d && touch d/g && chown 1001 d/g && ok mv d/g d/h && ok rm d/h
            """)).isEqualTo("""
                yes: test -r f
                yes: test -w f
                no: test -x f
                no: ./f
                yes: test -x f
                yes: ./f
                yes: cat d/f
                yes: ls d
                yes: touch d/g
                yes: rm d/g
                yes: cd d
                yes: mv d/g d/h
                yes: rm d/h
                """);
    }

    @Test
    void setIdBitsAndCapabilitiesGo() throws Exception {
        Needs.programs("setcap", "getcap");
        assertThat(everywhere("bits", """
            cp /bin/true f && chmod 6755 f && s f && chown 1000 f && s f
            setcap cap_net_raw+ep f && getcap f && chown 0 f && getcap f
            mkdir d && chown 0:1000 d && chmod 2755 d && touch d/f && mkdir d/d && s d/f d/d
            """)).isEqualTo("""
                f -rwsr-sr-x 0 0
                f -rwxr-xr-x 1000 0
                f cap_net_raw=ep
                d/f -rw-r--r-- 0 1000
                d/d drwxr-sr-x 0 1000
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "setpriv --bounding-set -chown,-dac_override,-dac_read_search,-fowner,-fsetid",
                "unshare --user --map-root-user"
            })
    void rootWithFewerRightsMayNotChangeFilesOfOthers(String prefix) throws Exception {
        Needs.programs("setpriv", "unshare", "perl", "setfattr", "setfacl");
        String name = prefix.substring(0, 7);
        try (FuseMount _ = mount(FuseOptions.of("only-root-test"))) {
            for (int i = 0; i < 2; i++) {
                run(base.resolve(name + i), """
                    mkdir d s && touch f d/f s/f && chmod 700 d && chmod 1777 s && chown -R 1000:1000 . && chmod 755 .
                    """);
            }
        }
        String printed = everywhere(name, """
            ok rm f; ok mv f g; ok touch g; ok mkdir g; ok ln -s f g; ok ln f g; ok rm s/f; ok touch s/g
            ok chmod 777 f; ok chown 0 f; ok touch -d 2001-01-01 f; ok perl -e 'truncate("f", 0) or exit 1'; ok setfattr -n user.x -v 1 f
            ok setfacl -m u::rwx f; ok cat d/f; ok ls d; ok cat f; s f s s/g
            """, prefix.split(" "));
        assertThat(printed.lines().filter(line -> line.startsWith("yes")))
                .containsExactly("yes: touch s/g", "yes: cat f");
    }

    @Test
    void nobodyElseGetsIn() throws Exception {
        try (FuseMount _ = mount(FuseOptions.of("only-root-test").withAllowOther(false));
                Client client = new Client()) {
            String file = base.resolve("public").toString();
            assertThat(client.number("put", file, "x")).isEqualTo(1);
            assertThat(client.number("seteuid", 1000)).isZero();
            assertThat(client.number("open", file, 0)).isEqualTo(-EACCES);
            assertThat(client.number("chdir", base)).isEqualTo(-EACCES);
            assertThat(client.number("seteuid", 0)).isZero();
            assertThat(client.call("get", file)).isEqualTo("'x'");
        }
        assertThat(Files.list(base)).isEmpty();
    }
}
