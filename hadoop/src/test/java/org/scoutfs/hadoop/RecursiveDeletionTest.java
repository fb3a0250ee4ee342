package org.scoutfs.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.security.PrivilegedExceptionAction;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hadoop's specification: "A recursive delete of a directory tree MUST be atomic". */
@Tag("slow")
class RecursiveDeletionTest {
    private static final int FILES = 100;

    private final Path dir = new Path("/deletion");
    private final Path tree = new Path(dir, "tree");
    private FileSystem fs;

    @BeforeEach
    void setUp() throws IOException {
        fs = TestVolume.fileSystem();
        fs.mkdirs(tree);
    }

    @AfterEach
    void tearDown() throws IOException {
        fs.delete(dir, true);
    }

    private static void fill(FileSystem volume, Path directory) throws IOException {
        volume.mkdirs(directory);
        for (int i = 0; i < FILES; i++) {
            volume.create(new Path(directory, "f" + i)).close();
        }
    }

    private int count(Path directory) throws IOException {
        return fs.listStatus(directory).length;
    }

    private static boolean deletesAs(String user, Path path) throws Exception {
        return UserGroupInformation.createRemoteUser(user).doAs((PrivilegedExceptionAction<Boolean>)
                () -> TestVolume.fileSystem().delete(path, true));
    }

    @Test
    void othersSeeAllOfATreeOrNothing() throws Exception {
        for (int round = 0; round < 5; round++) {
            Path last = new Path(tree, "z");
            fill(fs, new Path(tree, "a"));
            fill(fs, last);
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                Future<Integer> looks = thread.submit(() -> {
                    int seen = 0;
                    while (true) {
                        try {
                            fs.getFileStatus(last);
                            // What was in the first directory is removed first. It is there as long as the last one is.
                            int found = count(new Path(tree, "a"));
                            assertThat(found).isEqualTo(FILES);
                            seen++;
                        } catch (FileNotFoundException _) {
                            return seen;
                        }
                    }
                });
                assertThat(fs.delete(tree, true)).isTrue();
                assertThat(looks.get()).isNotNegative();
            }
            assertThat(fs.delete(tree, true)).isFalse();
        }
        assertThat(fs.getFileStatus(new Path("/")).isDirectory()).isTrue();
        assertThat(fs.exists(new Path("/.hadoop-removed-0"))).isFalse();
    }

    @Test
    void treeStaysWholeIfTheCallerMayNotRemoveAllOfIt() throws Exception {
        fill(fs, new Path(tree, "a"));
        fill(fs, new Path(tree, "b"));
        for (Path theirs : new Path[] {dir, tree, new Path(tree, "a")}) {
            fs.setPermission(theirs, new FsPermission("777"));
        }
        assertThatThrownBy(() -> deletesAs("nobody", tree)).isInstanceOf(AccessControlException.class);
        assertThat(count(new Path(tree, "a"))).isEqualTo(FILES);
        assertThat(count(new Path(tree, "b"))).isEqualTo(FILES);

        fs.setPermission(new Path(tree, "b"), new FsPermission("1777"));
        assertThatThrownBy(() -> deletesAs("nobody", tree)).isInstanceOf(AccessControlException.class);
        assertThat(count(new Path(tree, "a"))).isEqualTo(FILES);

        fs.setPermission(new Path(tree, "b"), new FsPermission("777"));
        fs.setPermission(dir, new FsPermission("755"));
        assertThatThrownBy(() -> deletesAs("nobody", tree)).isInstanceOf(AccessControlException.class);
        assertThat(count(new Path(tree, "a"))).isEqualTo(FILES);

        fs.setPermission(dir, new FsPermission("777"));
        assertThat(deletesAs("nobody", tree)).isTrue();
        assertThat(fs.exists(tree)).isFalse();
    }

    @Test
    void joinsNoFileTwice() throws IOException {
        Path target = new Path(dir, "target");
        Path source = new Path(dir, "source");
        for (Path file : new Path[] {target, source}) {
            try (var out = fs.create(file)) {
                out.write(1);
            }
        }
        for (Path[] sources : new Path[][] {
            {source, source}, {source, fs.makeQualified(source)}, {target}, {source, fs.makeQualified(target)}
        }) {
            assertThatThrownBy(() -> fs.concat(target, sources)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(fs.getFileStatus(target).getLen()).isEqualTo(1);
        fs.concat(target, new Path[] {source});
        assertThat(fs.getFileStatus(target).getLen()).isEqualTo(2);
        assertThat(fs.exists(source)).isFalse();
    }
}
