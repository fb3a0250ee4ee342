package org.scoutfs.hadoop;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.PathIOException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.nio.Accounts;
import org.scoutfs.vfs.PathFiles;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** When a volume is mounted and unmounted, and what a configuration may say. */
@Tag("slow")
class MountingTest {
    private static final URI OTHER = URI.create("scoutfs://other/");
    private static final org.apache.hadoop.fs.Path FILE = new org.apache.hadoop.fs.Path("/f");

    @TempDir
    Path images;

    @BeforeEach
    void setUp() throws Exception {
        TestVolume.create(images);
    }

    private static Configuration configuration(Path images) {
        Configuration configuration = TestVolume.configuration();
        configuration.set(
                "fs.scoutfs.other.metadev_path", images.resolve("meta.img").toString());
        configuration.set(
                "fs.scoutfs.other.datadev_path", images.resolve("data.img").toString());
        configuration.set("fs.scoutfs.other.quorum_slot_nr", "0");
        return configuration;
    }

    /** Fails if somebody else has the quorum slot. */
    private void mountsHere() throws Exception {
        try (Host host = Host.system();
                Mount mount = Mount.open(
                        host,
                        images.resolve("meta.img"),
                        images.resolve("data.img"),
                        MountOptions.parse("quorum_slot_nr=0"))) {
            assertThat(mount.fsid()).isNotZero();
        }
    }

    @Test
    void sharesOneMountUntilTheLastIsClosed() throws Exception {
        FileSystem first = FileSystem.newInstance(OTHER, configuration(images));
        // who does not know the devices may use what is there
        FileSystem second = FileSystem.newInstance(OTHER, TestVolume.configuration());
        first.create(FILE).close();
        first.close();
        first.close();
        assertThatThrownBy(() -> first.exists(FILE)).hasMessage("Filesystem closed");
        assertThat(second.exists(FILE)).isTrue();
        Configuration different = configuration(images);
        different.set("fs.scoutfs.other.item_cache", "16M");
        assertThatThrownBy(() -> FileSystem.newInstance(OTHER, different))
                .hasMessageContaining("is mounted in this JVM with the options");
        assertThatThrownBy(this::mountsHere).hasMessageContaining("slot");
        second.close();
        mountsHere();
        assertThatThrownBy(() -> FileSystem.newInstance(OTHER, TestVolume.configuration()))
                .hasMessageContaining("lacks fs.scoutfs.other.metadev_path");
    }

    @Test
    void mayShowTheVolumeReadOnly() throws Exception {
        Configuration readOnly = configuration(images);
        readOnly.set("fs.scoutfs.other.ro", "");
        try (FileSystem fs = FileSystem.newInstance(OTHER, readOnly)) {
            assertThat(fs.listStatus(new org.apache.hadoop.fs.Path("/"))).isEmpty();
            for (ThrowingCallable change : List.<ThrowingCallable>of(() -> fs.create(FILE), () -> fs.mkdirs(FILE))) {
                assertThatThrownBy(change)
                        .isInstanceOf(PathIOException.class)
                        .hasMessageContaining("Read-only file system");
            }
        }
    }

    /** A mount that no Hadoop knows of. */
    private void prepare(Preparation work) throws Exception {
        try (Host host = Host.system();
                Mount mount = Mount.open(
                        host,
                        images.resolve("meta.img"),
                        images.resolve("data.img"),
                        MountOptions.parse("quorum_slot_nr=0"))) {
            work.run(mount.vfs(), new PathFiles(mount.vfs(), SimpleCredentials.root()));
        }
    }

    private interface Preparation {
        void run(Vfs vfs, PathFiles files) throws Exception;
    }

    /** Nothing can be made, not even the directory that deleted trees are moved into. */
    @Test
    void deletesTreesWhereQuotaIsUsedUp() throws Exception {
        SimpleCredentials root = SimpleCredentials.root();
        prepare((vfs, files) -> {
            files.mkdirs("/tree/below");
            files.copyIn(new ByteArrayInputStream(new byte[10]), "/tree/below/file");
            byte[] total = "scoutfs.totl.used.1.1.1".getBytes(US_ASCII);
            vfs.setxattr(root, Vfs.ROOT_INO, total, "5".getBytes(US_ASCII), 0, false);
            QuotaRule.Name one = new QuotaRule.Name(1, QuotaRule.SOURCE_LITERAL, 0);
            vfs.archiveQueries().addQuotaRule(root, new QuotaRule(1, List.of(one, one, one), QuotaRule.OP_INODE, 2, 0));
        });
        try (FileSystem fs = FileSystem.newInstance(OTHER, configuration(images))) {
            org.apache.hadoop.fs.Path tree = new org.apache.hadoop.fs.Path("/tree");
            assertThatThrownBy(() -> fs.mkdirs(new org.apache.hadoop.fs.Path("/new")))
                    .hasMessageContaining("quota");
            assertThat(fs.delete(tree, true)).isTrue();
            assertThat(fs.exists(tree)).isFalse();
        }
    }

    /** As a process leaves it that is killed while it deletes a tree. */
    @Test
    void removesWhatADeadProcessHasLeftOfADeletedTree() throws Exception {
        String place = "/.hadoop-removed-" + Accounts.process().uid();
        prepare((_, files) -> {
            files.mkdirs(place + "/tree/half");
            files.copyIn(new ByteArrayInputStream(new byte[10]), place + "/tree/half/file");
        });
        try (FileSystem fs = FileSystem.newInstance(OTHER, configuration(images))) {
            assertThat(fs.listStatus(new org.apache.hadoop.fs.Path("/"))).isEmpty();
            while (fs.exists(new org.apache.hadoop.fs.Path(place))) {
                Thread.onSpinWait();
            }
        }
    }

    /** Leaves a file system open, as everybody who uses a {@code FileContext} does. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            FileContext context = FileContext.getFileContext(OTHER, configuration(Path.of(arguments[0])));
            context.mkdir(new org.apache.hadoop.fs.Path("/left"), null, true);
        }
    }

    @Test
    void unmountsAtTheEndOfTheProgram() throws Exception {
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-ea:org.scoutfs...",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        images.toString())
                .inheritIO()
                .start();
        assertThat(program.waitFor()).isZero();
        try (FileSystem fs = FileSystem.newInstance(OTHER, configuration(images))) {
            assertThat(fs.exists(new org.apache.hadoop.fs.Path("/left"))).isTrue();
        }
    }

    @Test
    void saysWhatIsWrongWithAConfiguration() {
        Map.of(
                        "metadev_path", "lacks fs.scoutfs.other.metadev_path",
                        "datadev_path", "lacks fs.scoutfs.other.datadev_path",
                        "offline", "fs.scoutfs.other.offline: expected fail or wait, not ''",
                        "item_cash", "item_cash")
                .forEach((key, message) -> {
                    Configuration wrong = configuration(images);
                    wrong.set("fs.scoutfs.other." + key, "");
                    assertThatThrownBy(() -> FileSystem.newInstance(OTHER, wrong))
                            .isInstanceOf(IOException.class)
                            .hasMessageContaining(message);
                });
        for (String uri : new String[] {"scoutfs:///", "scoutfs://a@other/", "scoutfs://other:1/"}) {
            assertThatThrownBy(() -> FileSystem.newInstance(URI.create(uri), configuration(images)))
                    .hasMessageContaining("expected scoutfs://VOLUME/PATH");
        }
        Configuration missing = configuration(images.resolve("missing"));
        assertThatThrownBy(() -> FileSystem.newInstance(OTHER, missing)).hasMessageContaining("missing");
    }
}
