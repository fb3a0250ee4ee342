package org.scoutfs.fuse.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.fuse.linux.SystemCalls.O_CREAT;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDONLY;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDWR;
import static org.scoutfs.fuse.linux.SystemCalls.O_WRONLY;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.fuse.CacheMode;
import org.scoutfs.fuse.linux.BusError;
import org.scoutfs.fuse.linux.LinuxVersion;
import org.scoutfs.fuse.linux.SystemCalls;
import org.scoutfs.host.Simulation;
import org.scoutfs.sim.Outcome;
import org.scoutfs.sim.Scenario;

/** What the simulation has found in the FUSE module. The oracle judges each call of these scripts. */
@Tag("simulation")
class FindingsTest {
    private static final long MILLISECOND = 1_000_000;

    /**
     * The user's thread has the first attributes of the root in flight when the other host wants them back. A kernel
     * that is told so then drops them and gives EACCES; Linux 5.4 keeps them for a day.
     */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void aUsersFirstAccessThroughASecondMountFindsAMissingNameMissing(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            PathChanges changes = new PathChanges(caller, caller.kernelDoor());
            changes.mkdir("new", 0755);
            changes.chmod("new", 0777);
            Machine second = caller.processes().machines.getLast();
            second.kernel.stall("guest", 2000 * MILLISECOND);
            Caller guest = second.newCaller(caller.processes(), "guest", Program.USER);
            caller.processes().start(guest, self -> {
                new Looks(self).stat("new/missing");
                self.calls().exit();
            });
            caller.calls().sleep(500 * MILLISECOND);
            changes.chmod(Walk.ROOT, 0777);
            caller.calls().sleep(3000 * MILLISECOND);
            caller.processes().spawn(second, "later", 0, later -> new Looks(later).stat(Walk.ROOT));
        });
    }

    /** The kernel begins the listing that it keeps anew, and has come just as far as one from before a new name. */
    @Test
    void theEndOfAnOldListingDoesNotCompleteANewOne() throws Exception {
        run(LinuxVersion.V6_1, 1, caller -> {
            create(caller, "f1");
            create(caller, "f2");
            OpenDirectory old = openRoot(caller);
            OpenDirectory fresh = openRoot(caller);
            OpenDirectory last = openRoot(caller);
            assertThat(old.next(Looks.LISTING_BYTES)).containsExactly(".", "..", "f1", "f2");
            new Looks(caller).list(Walk.ROOT, false);
            create(caller, "f3");
            // The first name that does not fit is kept, too.
            assertThat(fresh.next(3 * 24)).containsExactly(".", "..", "f1");
            assertThat(old.next(Looks.LISTING_BYTES)).isEmpty();
            assertThat(last.next(Looks.LISTING_BYTES)).containsExactly(".", "..", "f1", "f2", "f3");
        });
    }

    @Test
    void aNewListingDoesNotCompleteAnOldOne() throws Exception {
        run(LinuxVersion.V6_1, 1, caller -> {
            create(caller, "f1");
            create(caller, "f2");
            create(caller, "f3");
            create(caller, "f4");
            OpenDirectory old = openRoot(caller);
            OpenDirectory slow = openRoot(caller);
            OpenDirectory fast = openRoot(caller);
            assertThat(old.next(Looks.LISTING_BYTES)).containsExactly(".", "..", "f1", "f2", "f3", "f4");
            new PathChanges(caller, caller.kernelDoor()).unlink("f3");
            assertThat(slow.next(3 * 24)).containsExactly(".", "..", "f1");
            assertThat(fast.next(Looks.LISTING_BYTES)).containsExactly(".", "..", "f1", "f2", "f4");
            assertThat(fast.next(Looks.LISTING_BYTES)).isEmpty();
            assertThat(slow.next(Looks.LISTING_BYTES)).containsExactly("f2", "f4");
        });
    }

    /** The first change has cleared the directory's flags, and still waits for its names to expire. */
    @Test
    void aSecondChangeBesideTheKernelWaitsForNamesToo() throws Exception {
        run(LinuxVersion.V6_1, 1, caller -> {
            create(caller, "f1");
            Door beside = caller.machine().besideKernel();
            caller.processes()
                    .spawn(caller.machine(), "first", 0, first -> new PathChanges(first, beside).mkdir("d0", 0777));
            caller.calls().sleep(100 * MILLISECOND);
            new PathChanges(caller, beside).unlink("f1");
            new Looks(caller).stat("f1");
        });
    }

    /** Before Linux 6.16 the page can be dropped while the reader that has its copy does not run. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void aLockWaitsForAWriteBackThatNoReaderHasSeenYet(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 2);
            caller.calls().sleep(2000 * MILLISECOND);
            caller.machine().kernel.stall("fuse_copy_pages", 1500 * MILLISECOND);
            Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDWR)).store(0);
            caller.machine().kernel.writeBack();
            caller.processes()
                    .spawn(
                            caller.processes().machines.getLast(),
                            "reader",
                            0,
                            other -> new Looks(other).read("f1", 0, 2));
            caller.calls().sleep(3000 * MILLISECOND);
        });
    }

    /**
     * The page is filled with the new bytes while the kernel still has the old size, and a write-back would zero them.
     */
    @Test
    void anAppendOutlivesTheWriteBackOfItsPage() throws Exception {
        run(LinuxVersion.V6_18, 1, caller -> {
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 1);
            Looks.Opened opened = Objects.requireNonNull(new Looks(caller).open("f1", O_RDWR));
            OpenFile file = new OpenFile(caller, opened, O_RDWR);
            file.load(0);
            caller.machine().kernel.stall("fuse_write_update_attr", 400 * MILLISECOND);
            caller.processes()
                    .spawn(
                            caller.machine(),
                            "appender",
                            0,
                            other -> new PathChanges(other, other.kernelDoor()).write("f1", O_WRONLY, 1, 1));
            caller.calls().sleep(200 * MILLISECOND);
            // Not by the truth, whose changes of one file take turns.
            SystemCalls.Mapping mapping = caller.calls().mmap(opened.fd(), 0, Cells.BYTES, true);
            mapping.store(0, mapping.load(0, Cells.BYTES));
            caller.machine().kernel.writeBack();
            caller.calls().sleep(400 * MILLISECOND);
            file.load(1);
        });
    }

    /**
     * A stat brings the size of a file that another host has made shorter, and waits for the page of a store. That page
     * is filled after the other host has appended, and the stat then zeroes the new bytes in it.
     */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void anAppendOutlivesALateCutOfItsPage(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Machine here = caller.machine();
            Caller other = caller.processes().machines.getLast().newCaller(caller.processes(), "other", 0);
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 3);
            new PathChanges(caller, caller.kernelDoor()).write("f2", O_CREAT | O_WRONLY, 0, 1);
            int fd = caller.calls().open("f1", O_RDWR, 0);
            SystemCalls.Mapping header = caller.calls().mmap(fd, 0, Cells.BYTES, true);
            byte[] first = header.load(0, Cells.BYTES);
            Caller looker = here.newCaller(caller.processes(), "looker", 0);
            int lookerFd = looker.calls().open("f1", O_RDONLY, 0);
            PathChanges elsewhere = new PathChanges(other, other.kernelDoor());
            elsewhere.truncate("f1", 1);

            caller.processes().start(looker, _ -> {
                here.kernel.stall("looker", 400 * MILLISECOND);
                looker.calls().fstat(lookerFd);
                looker.calls().exit();
            });
            // This READ holds the revocation up until the store and the stat both wait.
            caller.processes().spawn(here, "slow", 0, slow -> {
                slow.calls().sleep(100 * MILLISECOND);
                OpenFile file = Objects.requireNonNull(new KeptFiles(slow).file("f2", O_RDONLY));
                stallNext(slow, "readPages", 600 * MILLISECOND);
                file.load(0);
                file.close();
            });
            caller.processes().start(other, _ -> {
                other.calls().sleep(200 * MILLISECOND);
                elsewhere.write("f1", O_WRONLY, 1, 1);
            });
            caller.calls().sleep(300 * MILLISECOND);
            header.store(0, first);
            caller.calls().sleep(100 * MILLISECOND);
            header.store(0, first);
            header.msync();

            int value = Cells.value(caller.calls().pread(fd, Cells.offset(1), Cells.BYTES), 0);
            assertThat(value).as("the appended cell").isNotZero();
            header.munmap();
            caller.calls().close(fd);
        });
    }

    /** The page is dirty before the append. A write through the pages would put its bytes where write-back zeroes. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void soDoesOneOnAnExclusiveMount(LinuxVersion version) throws Exception {
        run(version, 1, true, caller -> {
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 1);
            OpenFile file = Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDWR));
            file.store(0);
            caller.machine().engineStalls = (operation, _) ->
                    operation.equals("writeBeforeSync") || operation.equals("write") ? 400 * MILLISECOND : 0;
            caller.processes()
                    .spawn(
                            caller.machine(),
                            "appender",
                            0,
                            other -> new PathChanges(other, other.kernelDoor()).write("f1", O_WRONLY, 1, 1));
            caller.calls().sleep(200 * MILLISECOND);
            caller.machine().kernel.writeBack();
            caller.calls().sleep(1000 * MILLISECOND);
            file.load(1);
        });
    }

    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void aDirectoryDoesNotKeepTheTimeOfAListingFromBeforeANewName(LinuxVersion version) throws Exception {
        run(version, 1, caller -> {
            new PathChanges(caller, caller.kernelDoor()).mkdir("d0", 0777);
            whileAListingIsOnItsWay(caller, () -> create(caller, "d0/f1"));
            new Looks(caller).stat("d0");
        });
    }

    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void anEvictedInodeDoesNotKeepTheModeOfAListingFromBefore(LinuxVersion version) throws Exception {
        run(version, 1, caller -> {
            create(caller, "f1");
            whileAListingIsOnItsWay(caller, () -> {
                new PathChanges(caller, caller.kernelDoor()).chmod("f1", 0600);
                caller.machine().kernel.dropCaches();
            });
            new Looks(caller).stat("f1");
            caller.calls().sleep(1000 * MILLISECOND);
        });
    }

    /** The WRITE has locked its page, is seen only when the revocation waits for that page, and waits for the lock. */
    @Test
    void aRevocationLeavesOutThePageOfAWriteThatComesLate() throws Exception {
        run(LinuxVersion.V6_1, 2, caller -> {
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 2);
            OpenFile file = Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDWR));
            caller.processes().spawn(caller.processes().machines.getLast(), "looker", 0, other -> {
                other.calls().sleep(2200 * MILLISECOND);
                new Looks(other).stat("f1");
            });
            caller.calls().sleep(2000 * MILLISECOND);
            caller.machine().kernel.stall("fuse_copy_pages", 500 * MILLISECOND);
            file.write(0, 1);
        });
    }

    @Test
    void aReadNoticesAWriterThatCameAndWent() throws Exception {
        run(LinuxVersion.V6_1, 1, caller -> {
            PathChanges changes = new PathChanges(caller, caller.kernelDoor());
            changes.write("f1", O_CREAT | O_WRONLY, 0, 2);
            caller.calls().sleep(100 * MILLISECOND);
            stallNext(caller, "readPages", 500 * MILLISECOND);
            caller.processes().spawn(caller.machine(), "reader", 0, other -> new Looks(other).read("f1", 0, 2));
            caller.calls().sleep(200 * MILLISECOND);
            changes.write("f1", O_WRONLY, 0, 1);
            caller.calls().sleep(1000 * MILLISECOND);
            new Looks(caller).read("f1", 0, 2);
        });
    }

    /** The page of a WRITE that is on its way goes for a change beside the kernel, and is read again. */
    @Test
    void aReadFromBeforeABufferedWriteDoesNotFillItsPage() throws Exception {
        run(LinuxVersion.V6_1, 1, caller -> {
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 2);
            OpenFile file = Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDWR));
            file.read(0, 2);
            caller.processes().spawn(caller.machine(), "toucher", 0, other -> {
                other.calls().sleep(2100 * MILLISECOND);
                other.machine().besideKernel().truncate("f1", Cells.offset(2));
            });
            caller.processes().spawn(caller.machine(), "reader", 0, other -> {
                OpenFile same = Objects.requireNonNull(new KeptFiles(other).file("f1", O_RDONLY));
                other.calls().sleep(3000 * MILLISECOND);
                stallNext(other, "readPages", 1000 * MILLISECOND);
                same.read(0, 1);
            });
            caller.calls().sleep(2000 * MILLISECOND);
            caller.machine().kernel.stall("fuse_copy_pages", 1500 * MILLISECOND);
            file.write(0, 1);
            caller.calls().sleep(2000 * MILLISECOND);
            file.read(0, 1);
        });
    }

    /**
     * Two slow READs keep a revocation in its first and in its second wait for windows. A third comes during that one,
     * and is still in flight when pages are dropped.
     */
    @Test
    void aReadThatARevocationLeavesOutKeepsItsNote() throws Exception {
        run(LinuxVersion.V6_1, 2, caller -> {
            Machine here = caller.machine();
            List<String> paths = List.of("f1", "f2", "f3");
            for (int i = 0; i < paths.size(); i++) {
                String path = paths.get(i);
                new PathChanges(caller, caller.kernelDoor()).write(path, O_CREAT | O_WRONLY, 0, 2);
                OpenFile file = Objects.requireNonNull(
                        new KeptFiles(here.newCaller(caller.processes(), "reader" + i, 0)).file(path, O_RDONLY));
                long startNanos = (3000 + 400 * i) * MILLISECOND;
                caller.processes().spawn(here, "timer", 0, timer -> {
                    timer.calls().sleep(startNanos);
                    if (path.equals("f3")) {
                        here.kernel.stall("fuse_dev_do_write", 900 * MILLISECOND);
                    } else {
                        stallNext(timer, "readPages", 600 * MILLISECOND);
                    }
                    file.read(0, 1);
                    timer.calls().sleep(3000 * MILLISECOND);
                    file.read(0, 1);
                    file.close();
                });
            }
            caller.processes().spawn(caller.processes().machines.getLast(), "writer", 0, other -> {
                OpenFile file = Objects.requireNonNull(new KeptFiles(other).file("f3", O_WRONLY));
                other.calls().sleep(3200 * MILLISECOND);
                file.write(0, 1);
            });
        });
    }

    /** The attributes of an open are old twice. That the kernel then asks for the ACL says nothing of its size. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void anOpenAfterAQuestionForTheAclBringsTheSize(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Machine there = caller.processes().machines.getLast();
            create(caller, "f1");
            caller.calls().sleep(2000 * MILLISECOND);
            List<String> due = new ArrayList<>(List.of("lookupOrNull", "getattr"));
            caller.machine().engineStalls = (operation, arguments) -> {
                if (due.isEmpty() || !operation.equals(due.getFirst()) || arguments[0].equals(1L)) {
                    return 0;
                }
                due.removeFirst();
                int cell = due.isEmpty() ? 8 : 0;
                caller.processes()
                        .spawn(
                                there,
                                "writer",
                                0,
                                other -> new PathChanges(other, other.kernelDoor()).write("f1", O_WRONLY, cell, 1));
                return 500 * MILLISECOND;
            };
            caller.processes().spawn(caller.machine(), "user", Program.USER, user -> {
                assertLoads(user, user.calls().open("f1", O_RDONLY, 0), 8);
                assertThat(due).isEmpty();
            });
        });
    }

    /** The write waits for a reader on another host, so the open finds the new size before the kernel is told of it. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void anOpenDuringAWriteBesideTheKernelGetsTheSizeAfterwards(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Machine there = caller.processes().machines.getLast();
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 1);
            caller.processes().spawn(there, "reader", 0, reader -> {
                new KeptFiles(reader).file("f1", O_RDONLY);
                reader.calls().sleep(4000 * MILLISECOND);
            });
            caller.calls().sleep(1000 * MILLISECOND);
            new PathChanges(caller, caller.kernelDoor()).chmod("f1", 0644);
            caller.calls().stat("f1");
            caller.processes().spawn(caller.machine(), "opener", 0, opener -> {
                opener.calls().sleep(20 * MILLISECOND);
                int fd = opener.calls().open("f1", O_RDONLY, 0);
                opener.calls().sleep(2000 * MILLISECOND);
                assertLoads(opener, fd, 8);
            });
            there.engineStalls = (operation, _) -> operation.equals("grown") ? 600 * MILLISECOND : 0;
            new PathChanges(caller, caller.machine().besideKernel()).write("f1", O_WRONLY, 8, 1);
        });
    }

    /** The write waits for a reader on another host, and a lookup brings the new size before its pages are dropped. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void aWriteBesideTheKernelDoesNotShowTheZerosBehindTheOldEnd(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Machine there = caller.processes().machines.getLast();
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 1);
            caller.processes().spawn(there, "far", 0, far -> {
                new KeptFiles(far).file("f1", O_RDONLY);
                far.calls().sleep(4000 * MILLISECOND);
            });
            caller.calls().sleep(1000 * MILLISECOND);
            new PathChanges(caller, caller.kernelDoor()).chmod("f1", 0644);
            new Looks(caller).read("f1", 0, 2);
            caller.processes().spawn(caller.machine(), "near", 0, near -> {
                near.calls().sleep(200 * MILLISECOND);
                new Looks(near).read("f1", 0, 2);
            });
            there.engineStalls = (operation, _) -> operation.equals("grown") ? 600 * MILLISECOND : 0;
            new PathChanges(caller, caller.machine().besideKernel()).write("f1", O_WRONLY, 1, 1);
        });
    }

    /**
     * A slow reply with the size of before makes the kernel drop the one that tells of the truncation. A write then
     * makes it drop the end that a READ finds.
     */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void aReadEndsAtASizeThatTheKernelHasNotBelieved(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Machine here = caller.machine();
            Caller other = caller.processes().machines.getLast().newCaller(caller.processes(), "other", 0);
            PathChanges elsewhere = new PathChanges(other, other.kernelDoor());
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 3);
            OpenFile file = Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDONLY));
            Caller looker = here.newCaller(caller.processes(), "looker", 0);
            int lookerFd = looker.calls().open("f1", O_RDONLY, 0);
            Caller writer = here.newCaller(caller.processes(), "writer", 0);
            OpenFile overwritten = Objects.requireNonNull(new KeptFiles(writer).file("f1", O_WRONLY));
            elsewhere.chmod("f1", 0644);

            stallNext(caller, "getattr", 500 * MILLISECOND);
            caller.processes().start(looker, _ -> {
                looker.calls().fstat(lookerFd);
                looker.calls().exit();
            });
            caller.calls().sleep(100 * MILLISECOND);
            elsewhere.truncate("f1", 1);
            List<String> slow = new ArrayList<>(List.of("getattr", "readPages"));
            here.engineStalls = (operation, _) -> slow.remove(operation) ? 1000 * MILLISECOND : 0;
            caller.processes().start(writer, _ -> {
                writer.calls().sleep(1500 * MILLISECOND);
                overwritten.write(0, 1);
                writer.calls().exit();
            });
            file.read(0, 4);
        });
    }

    /** Another thread has been given the new size while the OPEN is under way, and has not got to apply it. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void anOpenDoesNotRelyOnTheReplyToAnotherThread(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Machine here = caller.machine();
            create(caller, "f1");
            caller.calls().sleep(2000 * MILLISECOND);
            caller.processes().spawn(caller.processes().machines.getLast(), "writer", 0, writer -> {
                writer.calls().sleep(100 * MILLISECOND);
                new PathChanges(writer, writer.kernelDoor()).write("f1", O_WRONLY, 8, 1);
            });
            caller.processes().start(here.newCaller(caller.processes(), "late", 0), late -> {
                late.calls().sleep(400 * MILLISECOND);
                late.calls().stat(Walk.ROOT);
                here.kernel.stall("late", 1000 * MILLISECOND);
                late.calls().stat("f1");
                late.calls().exit();
            });
            stallNext(caller, "open", 800 * MILLISECOND);
            assertLoads(caller, caller.calls().open("f1", O_RDONLY, 0), 8);
        });
    }

    /** The READ that finds the end leaves a page of zeros behind it, which a larger size would bring to light. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void aSlowReplyDoesNotBringTheSizeOfBeforeATruncationBack(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Caller other = caller.processes().machines.getLast().newCaller(caller.processes(), "other", 0);
            PathChanges elsewhere = new PathChanges(other, other.kernelDoor());
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 10);
            int fd = caller.calls().open("f1", O_RDONLY, 0);
            SystemCalls.Mapping mapping = caller.calls().mmap(fd, 0, 10 * Cells.BYTES, false);
            Caller looker = caller.machine().newCaller(caller.processes(), "looker", 0);
            int lookerFd = looker.calls().open("f1", O_RDONLY, 0);
            elsewhere.chmod("f1", 0666);

            stallNext(caller, "getattr", 1000 * MILLISECOND);
            caller.processes().start(looker, _ -> {
                looker.calls().fstat(lookerFd);
                looker.calls().exit();
            });
            caller.calls().sleep(100 * MILLISECOND);
            elsewhere.truncate("f1", 2);
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> mapping.load(Cells.offset(5), Cells.BYTES))
                        .isInstanceOf(BusError.class);
                caller.calls().sleep(1500 * MILLISECOND);
            }
        });
    }

    /** The reader opens the file after the truncation, so it has no reason to doubt the end of its page. */
    @ParameterizedTest
    @EnumSource(LinuxVersion.class)
    void norDoesItForALaterReader(LinuxVersion version) throws Exception {
        run(version, 2, caller -> {
            Caller other = caller.processes().machines.getLast().newCaller(caller.processes(), "other", 0);
            PathChanges elsewhere = new PathChanges(other, other.kernelDoor());
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 4);
            Caller looker = caller.machine().newCaller(caller.processes(), "looker", 0);
            int lookerFd = looker.calls().open("f1", O_WRONLY, 0);
            elsewhere.chmod("f1", 0666);

            stallNext(caller, "getattr", 1000 * MILLISECOND);
            caller.processes().start(looker, _ -> {
                looker.calls().fstat(lookerFd);
                looker.calls().exit();
            });
            caller.calls().sleep(100 * MILLISECOND);
            elsewhere.truncate("f1", 1);
            OpenFile file = Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDONLY));
            file.read(0, 4);
            caller.calls().sleep(1500 * MILLISECOND);
            file.read(0, 4);
        });
    }

    /** The kernel drops the old size of a reader, which then waits for the page of a store as if to cut it. */
    @Test
    void aStoreOutlivesASizeThatTheKernelHasDropped() throws Exception {
        run(LinuxVersion.V6_1, 2, caller -> {
            Machine here = caller.machine();
            Caller other = caller.processes().machines.getLast().newCaller(caller.processes(), "other", 0);
            PathChanges elsewhere = new PathChanges(other, other.kernelDoor());
            new PathChanges(caller, caller.kernelDoor()).write("f1", O_CREAT | O_WRONLY, 0, 1);
            OpenFile file = Objects.requireNonNull(new KeptFiles(caller).file("f1", O_RDWR));
            Caller reader = here.newCaller(caller.processes(), "reader", 0);
            int readerFd = reader.calls().open("f1", O_RDONLY, 0);
            elsewhere.chmod("f1", 0666);

            List<String> slow = new ArrayList<>(List.of("getattr", "readPages"));
            here.engineStalls = (operation, _) -> slow.remove(operation) ? 1000 * MILLISECOND : 0;
            caller.processes().start(reader, _ -> {
                reader.calls().pread(readerFd, 0, 3 * Cells.BYTES);
                reader.calls().exit();
            });
            caller.calls().sleep(100 * MILLISECOND);
            elsewhere.write("f1", O_WRONLY, 1, 1);
            caller.calls().sleep(400 * MILLISECOND);
            file.store(1);
        });
    }

    /** Attributes take so long that the other host has changed the directory each time. */
    @Test
    void aListingIsRepeatedWithoutAttributes() throws Exception {
        run(LinuxVersion.V6_1, 2, caller -> {
            OpenDirectory root = openRoot(caller);
            int[] listings = {0};
            caller.machine().engineStalls = (operation, arguments) -> {
                if (!operation.equals("readdir") || !(Boolean) arguments[2] || ++listings[0] > 3) {
                    return 0;
                }
                String name = "f" + listings[0];
                caller.processes()
                        .spawn(caller.processes().machines.getLast(), "maker", 0, other -> create(other, name));
                return 2000 * MILLISECOND;
            };
            root.next(Looks.LISTING_BYTES);
            assertThat(listings[0]).isOne();
        });
    }

    /** Another thread has the listing of the root in flight, and applies it after the change. */
    private static void whileAListingIsOnItsWay(Caller caller, Simulation.Body change) throws Exception {
        caller.processes().start(caller.machine().newCaller(caller.processes(), "late", 0), late -> {
            OpenDirectory root = openRoot(late);
            late.calls().stat(Walk.ROOT);
            late.machine().kernel.stall("late", 400 * MILLISECOND);
            root.next(Looks.LISTING_BYTES);
            late.calls().exit();
        });
        caller.calls().sleep(200 * MILLISECOND);
        change.run();
        caller.calls().sleep(400 * MILLISECOND);
    }

    /** The oracle's own loads call fstat first, which would bring the size. */
    private static void assertLoads(Caller caller, int fd, int cell) throws Exception {
        SystemCalls.Mapping mapping = caller.calls().mmap(fd, 0, (cell + 1) * Cells.BYTES, false);
        assertThat(Cells.value(mapping.load(Cells.offset(cell), Cells.BYTES), 0))
                .isPositive();
    }

    /** A reader loses its processor after the next such call of the engine. */
    private static void stallNext(Caller caller, String wanted, long nanos) {
        int[] calls = {0};
        caller.machine().engineStalls = (operation, _) -> operation.equals(wanted) && calls[0]++ == 0 ? nanos : 0;
    }

    private static void run(LinuxVersion version, int hosts, Processes.Body script) throws Exception {
        run(version, hosts, false, script);
    }

    private static void run(LinuxVersion version, int hosts, boolean exclusive, Processes.Body script)
            throws Exception {
        Setup.Host host = new Setup.Host(version, CacheMode.LEASED, 0, 1000, 4);
        Setup setup = new Setup(
                Collections.nCopies(hosts, host), exclusive, 1024, List.of(Walk.ROOT), List.of(), List.of(), 0, 1);
        KernelRun run = new KernelRun(new KernelPlan(1, setup, List.of()), Scenario.SILENT);
        Outcome outcome = run.carryOutScript(script);
        assertThat(outcome.finding()).isNull();
        assertThat(outcome.limits()).isEmpty();
    }

    private static void create(Caller caller, String path) throws Exception {
        new PathChanges(caller, caller.kernelDoor()).write(path, O_CREAT | O_WRONLY, 0, 0);
    }

    private static OpenDirectory openRoot(Caller caller) throws Exception {
        return Objects.requireNonNull(new KeptFiles(caller).directory(Walk.ROOT));
    }
}
