package org.scoutfs.fuse.ioctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.UserRequest;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.MemoryVolume;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Each ioctl has a row in the table of spec/interfaces/ioctl-semantics.md#rights-in-this-project, and needs what the
 * row says.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IoctlRightsTest {
    private static final int PORT = 23911;
    private static final String DONE = "done";
    private static final Credentials ROOT = SimpleCredentials.root();
    private static final Credentials USER = SimpleCredentials.user(1000, 1000, Set.of(), 022);

    /** Holds zeros, and takes everything. */
    private static final CallerMemory MEMORY = new CallerMemory() {
        @Override
        public void read(long address, MemorySegment to) {}

        @Override
        public void write(long address, MemorySegment from) {}
    };

    private final AtomicInteger made = new AtomicInteger();
    private Host host;
    private Mount mount;

    @BeforeAll
    void mount() throws Exception {
        host = Host.system();
        mount = MemoryVolume.mount(host, PORT);
    }

    @AfterAll
    void unmount() throws Exception {
        mount.close();
        host.close();
    }

    /** The column "Need" of the one row that has this text. */
    private static String need(String text) throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../docs/dev/spec/interfaces/ioctl-semantics.md")).stream()
                .filter(line -> line.startsWith("| `") && line.split("\\|", -1)[1].contains(text))
                .toList();
        assertThat(rows).as("rows of %s in the table of rights", text).hasSize(1);
        return rows.getFirst().split("\\|", -1)[2].strip();
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"BULK", "MAILBOX"})
    void ioctlNeedsWhatTheTableSays(IoctlCommand command) throws Exception {
        MemorySegment argument = MemorySegment.ofArray(new byte[command.structureBytes()]);
        // A length of 0 would return before any check.
        switch (command) {
            case RELEASE, PUNCH_OFFLINE, GET_EXTENTS -> Le.put64(argument, 8, 4096);
            case STAGE -> Le.put32(argument, 24, 4096);
            case MOVE_BLOCKS -> Le.put64(argument, 16, 4096);
            case LISTXATTR_HIDDEN -> Le.put32(argument, 16, 4096);
            case ALLOC_DETAIL -> Le.put64(argument, 8, 4096);
            default -> {}
        }
        check(need("`" + command + "`"), command, argument);
    }

    @ParameterizedTest
    @EnumSource
    void bulkOrderNeedsWhatTheTableSays(BulkOrder order) throws Exception {
        String way = switch (order) {
            case STAGE_AND_MARK, WAITING_PROGRAMS, OFFLINE_SIBLINGS, READ_TIMES -> "inode numbers";
            case GET_TREE_ATTRIBUTES, SET_TREE_ATTRIBUTES -> "names";
            case QUOTA_REPORT -> "quota owner";
            case WRITE, VERIFY, SURVEY, READ, REMOVE, SYNC, SYNC_ALL -> "names";
            case READ_FILES,
                    REPLACE_RECORDS,
                    RECORD_COPIES,
                    FILE_FACTS,
                    CHANGE_ATTRIBUTES,
                    REFRESH_INDEXES,
                    RELEASE_FILES -> "inode numbers";
            case USER_FACTS, REQUEST_STAGE, REQUEST_RELEASE, CANCEL, PIN, UNPIN -> "users";
        };
        MemorySegment argument = MemorySegment.ofArray(new byte[IoctlCommand.BULK.structureBytes()]);
        if (way.equals("users")) {
            Le.put64(argument, 8, UserRequest.list(0, List.of()).encode().length);
        } else if (order == BulkOrder.STAGE_AND_MARK) {
            Le.put64(argument, 8, Long.BYTES);
        }
        Le.put64(argument, 24, 1 << 20);
        Le.put32(argument, 32, order.number());
        check(need("`BULK` by " + way), IoctlCommand.BULK, argument);
    }

    private void check(String need, IoctlCommand command, MemorySegment argument) throws FsException {
        Call call = (who, mode, flags) -> run(command, argument, who, mode, flags);
        switch (need) {
            // The steps of a batch are in BulkOrderTest, CallerNamesTest and UserOrdersTest.
            case "nothing", "the permissions of each step" ->
                assertThat(call.result(USER, 0, 0)).isEqualTo(DONE);
            case "read permission" -> {
                assertThat(call.result(USER, 0662, Modes.O_WRONLY)).isEqualTo("EACCES");
                assertThat(call.result(USER, 0664, 0)).isEqualTo(DONE);
            }
            case "write permission" -> {
                assertThat(call.result(USER, 0664, 0)).isEqualTo("EACCES");
                assertThat(call.result(USER, 0666, 0)).isEqualTo(DONE);
            }
            case "a descriptor for writing" -> {
                assertThat(call.result(ROOT, 0666, 0)).isEqualTo("EINVAL");
                // The version that the argument names is compared last.
                assertThat(call.result(USER, 0666, Modes.O_RDWR)).isEqualTo("ESTALE");
            }
            default -> {
                Set<Capability> needed =
                        EnumSet.of(Capability.valueOf(need.replace("`", "").replace("CAP_", "")));
                Set<Capability> others = EnumSet.complementOf(EnumSet.copyOf(needed));
                for (Credentials who : List.of(USER, rootWith(Set.of()), rootWith(others))) {
                    assertThat(call.result(who, 0666, Modes.O_RDWR))
                            .as("%s", who)
                            .isEqualTo("EPERM");
                }
                assertThat(call.result(rootWith(needed), 0666, Modes.O_RDWR)).isNotEqualTo("EPERM");
            }
        }
    }

    private interface Call {
        /** On a new file of root with this mode, opened with these flags: an errno's name, or {@link #DONE}. */
        String result(Credentials who, int mode, int flags) throws FsException;
    }

    private static Credentials rootWith(Set<Capability> capabilities) {
        return new SimpleCredentials(0, 0, Set.of(), 022, capabilities);
    }

    private String run(IoctlCommand command, MemorySegment argument, Credentials who, int mode, int flags)
            throws FsException {
        long other = file(mode);
        OpenFile file = mount.vfs().open(ROOT, file(mode), flags);
        try {
            MemorySegment delivered = argument.asSlice(0, command.argumentBytes());
            command.run(new IoctlCall(mount.vfs(), who, file, delivered, 4096, MEMORY, descriptor -> other));
            return DONE;
        } catch (FsException e) {
            return e.errno().toString();
        } finally {
            mount.vfs().release(file);
        }
    }

    private long file(int mode) throws FsException {
        byte[] name = ("f" + made.incrementAndGet()).getBytes(StandardCharsets.UTF_8);
        Credentials maker = SimpleCredentials.root().withUmask(0);
        Vfs.Created created = mount.vfs().create(maker, Vfs.ROOT_INO, name, mode, Modes.O_WRONLY);
        mount.vfs().write(created.file(), 8192, MemorySegment.ofArray(new byte[4096]), false);
        mount.vfs().release(created.file());
        return created.attributes().ino();
    }
}
