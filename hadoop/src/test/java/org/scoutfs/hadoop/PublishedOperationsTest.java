package org.scoutfs.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import org.apache.hadoop.fs.FCStatisticsBaseTest;
import org.apache.hadoop.fs.FSMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileContextCreateMkdirBaseTest;
import org.apache.hadoop.fs.FileContextMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContextPermissionBase;
import org.apache.hadoop.fs.FileContextURIBase;
import org.apache.hadoop.fs.FileContextUtilBase;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileSystem.Statistics;
import org.apache.hadoop.fs.FileSystemContractBaseTest;
import org.apache.hadoop.fs.Options.Rename;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Older tests that Hadoop publishes: for operations of a {@code FileSystem}, and for those of a {@code FileContext}.
 */
@Tag("slow")
class PublishedOperationsTest {
    private static FileContext context() throws IOException {
        return FileContext.getFileContext(TestVolume.ROOT, TestVolume.configuration());
    }

    @Nested
    class Contract extends FileSystemContractBaseTest {
        @BeforeEach
        void setUp() throws IOException {
            fs = TestVolume.fileSystem();
        }
    }

    /** As a user whom permissions keep from something. */
    @Nested
    class MainOperations extends FSMainOperationsBaseTest {
        private static final String USER = "nobody";

        MainOperations() {
            super("/" + USER);
        }

        @Override
        protected FileSystem createFileSystem() throws Exception {
            Path home = new Path("/" + USER);
            TestVolume.fileSystem().mkdirs(home);
            TestVolume.fileSystem().setOwner(home, USER, null);
            return UserGroupInformation.createRemoteUser(USER)
                    .doAs((PrivilegedExceptionAction<FileSystem>) TestVolume::fileSystem);
        }

        /** Hadoop's own needs a web server's log. */
        @Override
        @Test
        public void testRenameNonExistentPath() {
            Path missing = getTestRootPath(fSys, "test/missing");
            for (Rename option : new Rename[] {Rename.NONE, Rename.OVERWRITE}) {
                assertThatThrownBy(() -> ((ScoutfsFileSystem) fSys).rename(missing, new Path(missing, "new"), option))
                        .isInstanceOf(FileNotFoundException.class);
            }
        }
    }

    @Nested
    class ContextOperations extends FileContextMainOperationsBaseTest {
        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc = context();
            super.setUp();
        }

        @Override
        protected boolean listCorruptedBlocksSupported() {
            return false;
        }
    }

    @Nested
    class Permissions extends FileContextPermissionBase {
        @Override
        protected FileContext getFileContext() throws Exception {
            return context();
        }
    }

    @Nested
    class Directories extends FileContextCreateMkdirBaseTest {
        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc = context();
            super.setUp();
        }
    }

    @Nested
    class Uris extends FileContextURIBase {
        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc1 = context();
            fc2 = context();
            super.setUp();
        }
    }

    @Nested
    class Utilities extends FileContextUtilBase {
        @Override
        @BeforeEach
        public void setUp() throws Exception {
            fc = context();
            super.setUp();
        }
    }

    @Nested
    class Counting extends FCStatisticsBaseTest {
        @BeforeEach
        void setUp() throws IOException {
            FileContext.clearStatistics();
            fc = context();
            fc.mkdir(fileContextTestHelper.getTestRootPath(fc, "test"), FileContext.DEFAULT_PERM, true);
        }

        @Override
        protected void verifyReadBytes(Statistics statistics) {
            assertThat(statistics.getBytesRead()).isEqualTo(2L * blockSize);
        }

        @Override
        protected void verifyWrittenBytes(Statistics statistics) {
            assertThat(statistics.getBytesWritten()).isEqualTo(blockSize);
        }

        @Override
        protected URI getFsUri() {
            return TestVolume.ROOT;
        }
    }
}
