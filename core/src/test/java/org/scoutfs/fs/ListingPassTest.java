package org.scoutfs.fs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.Vfs;

/** A pass over a directory ends and misses nothing, whatever happens to the names meanwhile. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ListingPassTest {
    private static final Credentials WHO = Callers.KERNEL_ROOT;

    /** More than are collected under one lock. */
    private static final int NAMES = 400;

    private final AtomicInteger directories = new AtomicInteger();
    private TestVolume volume;
    private TestClient a;
    private TestClient b;
    private long dir;
    private final Map<String, Long> names = new HashMap<>();

    @BeforeAll
    void mount() throws Exception {
        volume = TestVolume.create();
        a = volume.mount();
        b = volume.mount();
    }

    @AfterAll
    void unmount() {
        b.close();
        a.close();
        volume.close();
    }

    @BeforeEach
    void directory() throws FsException {
        dir = a.vfs.mkdir(WHO, 1, name("dir" + directories.incrementAndGet()), 0755)
                .ino();
        names.clear();
        for (int i = 0; i < NAMES; i++) {
            create(a.vfs, "f" + i);
        }
    }

    @Test
    void aReaderThatRenamesWhatItMeetsMeetsItOnce() throws FsException {
        OpenFile open = a.vfs.open(WHO, dir, 0);
        List<String> met = new ArrayList<>();
        a.vfs.readdir(open, 2, false, (name, ino, mode, next, attributes) -> {
            met.add(text(name));
            return moves(a.vfs, text(name), "g" + met.size());
        });
        assertThat(met).hasSize(NAMES).allMatch(name -> name.startsWith("f"));
        assertThat(part(open, 0, 1000)).as("from the start again").hasSize(2 + NAMES);
        a.vfs.release(open);
    }

    /** As programs do that write each file anew under its name. */
    @Test
    void aReaderThatReplacesWhatItMeetsMeetsItOnce() throws FsException {
        OpenFile open = a.vfs.open(WHO, dir, 0);
        Set<String> met = new HashSet<>();
        List<Met> part = part(open, 2, 37);
        while (!part.isEmpty()) {
            for (Met entry : part) {
                assertThat(met.add(entry.name)).as(entry.name).isTrue();
                create(a.vfs, "new");
                move(a.vfs, "new", entry.name);
            }
            part = part(open, part.getLast().next, 37);
        }
        assertThat(met).hasSize(NAMES);
        a.vfs.release(open);
    }

    /** An NFS server opens the directory for each request, and tells its client when it has come to the end. */
    @Test
    void aPassGoesOnWithAnotherOpenDirectory() throws FsException {
        Set<String> met = new HashSet<>();
        long offset = 0;
        OpenFile before = a.vfs.open(WHO, dir, 0);
        boolean ends = false;
        while (!ends) {
            List<Met> part = part(before, offset, 50);
            ends = part.size() < 50;
            for (Met entry : part) {
                assertThat(met.add(entry.name)).as(entry.name).isTrue();
                if (entry.name.startsWith("f")) {
                    move(a.vfs, entry.name, "g" + entry.name);
                }
                offset = entry.next;
            }
            // The next one is opened before this one is closed.
            OpenFile open = a.vfs.open(WHO, dir, 0);
            a.vfs.release(before);
            before = open;
        }
        a.vfs.release(before);
        assertThat(met).hasSize(2 + NAMES);
    }

    @Test
    void aPassEndsThoughAnotherMountRenamesWhatItMeets() throws FsException {
        OpenFile open = a.vfs.open(WHO, dir, 0);
        int met = 0;
        List<Met> part = part(open, 2, 60);
        while (!part.isEmpty()) {
            for (Met entry : part) {
                move(b.vfs, entry.name, "g" + ++met);
            }
            part = part(open, part.getLast().next, 60);
        }
        assertThat(met).isBetween(NAMES, 2 * NAMES);
        a.vfs.release(open);
    }

    @Test
    void offsetsOfBeforeCanBeReturnedTo() throws FsException {
        OpenFile open = a.vfs.open(WHO, dir, 0);
        List<Met> first = part(open, 0, 100);
        create(a.vfs, "late");
        assertThat(part(open, first.getLast().next, 1000)).hasSize(NAMES + 2 - 100);
        assertThat(part(open, first.get(49).next, 50)).isEqualTo(first.subList(50, 100));
        assertThat(part(open, 0, 1000)).hasSize(NAMES + 3);
        OpenFile other = b.vfs.open(WHO, dir, 0);
        create(a.vfs, "later");
        List<Met> all = part(b.vfs, other, 0, 1000);
        assertThat(all).hasSize(NAMES + 4);
        assertThat(part(open, all.getLast().next, 10)).isEmpty();
        b.vfs.release(other);
        a.vfs.release(open);
    }

    /**
     * Whatever is there from the beginning to the end is met: a name although its file is replaced, a file although it
     * is renamed. The reader does not take all that it is given.
     */
    @Test
    @Tag("slow")
    void nothingIsMissed() throws FsException {
        Random random = new Random(Seeds.next("ListingPassTest"));
        for (int round = 0; round < 12; round++) {
            boolean remote = round % 2 == 1;
            long end = a.vfs.getattr(dir).size() > 0 ? nextPosition() : 2;
            Set<String> keptNames = new HashSet<>(names.keySet());
            Set<Long> keptFiles = new HashSet<>(names.values());
            Set<String> metNames = new HashSet<>();
            Set<Long> metFiles = new HashSet<>();
            OpenFile open = a.vfs.open(WHO, dir, 0);
            List<Met> part = part(open, 2, 1 + random.nextInt(90));
            while (!part.isEmpty()) {
                int taken = 1 + random.nextInt(part.size());
                for (Met entry : part.subList(0, taken)) {
                    metNames.add(entry.name);
                    metFiles.add(entry.ino);
                }
                long offset = part.get(taken - 1).next;
                // What another mount does when the reader is through may come too late.
                Vfs by = remote && Long.compareUnsigned(offset, end) < 0 ? b.vfs : a.vfs;
                for (int change = random.nextInt(20); change > 0; change--) {
                    change(by, random, keptNames, keptFiles);
                }
                part = part(open, offset, 1 + random.nextInt(90));
            }
            a.vfs.release(open);
            assertThat(metNames).as("names in round " + round).containsAll(keptNames);
            assertThat(metFiles).as("files in round " + round).containsAll(keptFiles);
        }
    }

    private void change(Vfs by, Random random, Set<String> keptNames, Set<Long> keptFiles) throws FsException {
        List<String> all = new ArrayList<>(names.keySet());
        String name = all.get(random.nextInt(all.size()));
        String other = all.get(random.nextInt(all.size()));
        switch (random.nextInt(4)) {
            case 0 -> create(by, "c" + random.nextInt(1 << 30));
            case 1 -> {
                move(by, name, "m" + random.nextInt(1 << 30));
                keptNames.remove(name);
            }
            case 2 -> {
                if (!name.equals(other)) {
                    // The other name may have been met, and is not met again for its new file.
                    keptFiles.removeAll(List.of(names.get(name), names.get(other)));
                    keptNames.remove(name);
                    move(by, name, other);
                }
            }
            default -> {
                String fresh = "t" + random.nextInt(1 << 30);
                create(by, fresh);
                keptFiles.remove(names.get(name));
                move(by, fresh, name);
            }
        }
    }

    private record Met(String name, long ino, long next) {}

    private List<Met> part(OpenFile open, long offset, int most) throws FsException {
        return part(a.vfs, open, offset, most);
    }

    private static List<Met> part(Vfs vfs, OpenFile open, long offset, int most) throws FsException {
        List<Met> part = new ArrayList<>();
        vfs.readdir(
                open,
                offset,
                false,
                (name, ino, mode, next, attributes) -> part.size() < most && part.add(new Met(text(name), ino, next)));
        return part;
    }

    private long nextPosition() throws FsException {
        create(a.vfs, "probe");
        OpenFile open = a.vfs.open(WHO, dir, 0);
        long next = part(open, 0, 10_000).getLast().next;
        a.vfs.release(open);
        return next;
    }

    private void create(Vfs by, String name) throws FsException {
        if (!names.containsKey(name)) {
            names.put(
                    name,
                    by.mknod(WHO, dir, name(name), Modes.S_IFREG | 0644, 0).ino());
        }
    }

    private void move(Vfs by, String name, String newName) throws FsException {
        by.rename(WHO, dir, name(name), dir, name(newName), 0);
        names.put(newName, names.remove(name));
    }

    private boolean moves(Vfs by, String name, String newName) {
        try {
            move(by, name, newName);
            return true;
        } catch (FsException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] name(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] name) {
        return new String(name, StandardCharsets.UTF_8);
    }

    @Test
    void aNameThatAnotherMountReplacesIsListedOnce() throws FsException {
        OpenFile open = a.vfs.open(WHO, dir, 0);
        // The reader is given 100 entries, and takes 50.
        List<Met> met = new ArrayList<>(part(open, 2, 100).subList(0, 50));
        for (String replaced : List.of("f10", "f70", "f300")) {
            create(b.vfs, "new");
            move(b.vfs, "new", replaced);
        }
        met.addAll(part(open, met.getLast().next, 1000));
        assertThat(met).extracting(Met::name).doesNotHaveDuplicates().hasSize(NAMES);
        a.vfs.release(open);
    }

    @Test
    void namesThatAnotherMountReplacesAgainAndAgainAreEachListedOnce() throws FsException {
        Random random = new Random(Seeds.next("ListingPassTest"));
        OpenFile open = a.vfs.open(WHO, dir, 0);
        List<Met> met = new ArrayList<>();
        for (List<Met> part = part(open, 2, 60); !part.isEmpty(); part = part(open, met.getLast().next, 60)) {
            met.addAll(part.subList(0, 1 + part.size() / 2));
            for (int i = 0; i < 40; i++) {
                create(b.vfs, "new");
                move(b.vfs, "new", "f" + random.nextInt(NAMES));
            }
        }
        assertThat(met).extracting(Met::name).doesNotHaveDuplicates().hasSize(NAMES);
        a.vfs.release(open);
    }
}
