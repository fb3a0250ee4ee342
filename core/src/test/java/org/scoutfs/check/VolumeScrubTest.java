package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/** Damages blocks of each kind that a volume has, and sees that a scrub finds it, in the words of the check. */
class VolumeScrubTest {
    private static final int PORT = 26171;
    private static final long RATE = 1L << 30;

    /** Enough for parents in {@code fs_root}, and for as many files in a log tree. */
    private static final int FILES = 400;

    private static Host host;
    private static SmallVolume volume;
    /** A directory that was not changed since all items are in {@code fs_root}. */
    private static long dir;

    @BeforeAll
    static void create() throws Exception {
        host = Host.system();
        SoundVolume sound = SoundVolume.create(host, PORT);
        dir = sound.dir();
        fill(sound.volume(), "first");
        volume = sound.changed(host, EditedVolume::merge).volume();
        fill(volume, "second");
        assertThat(volume.check(host).problems()).isEmpty();
    }

    private static void fill(SmallVolume filled, String prefix) throws FsException {
        try (Mount mount = filled.mount(host)) {
            Vfs vfs = mount.vfs();
            for (int i = 0; i < FILES; i++) {
                long ino = SmallVolume.write(vfs, Vfs.ROOT_INO, prefix + i, new byte[i]);
                vfs.setxattr(
                        SmallVolume.ROOT, ino, SmallVolume.name("scoutfs.srch." + prefix), new byte[200], 0, false);
                vfs.forget(ino, 1);
            }
        }
    }

    @AfterAll
    static void close() {
        host.close();
    }

    private static Set<String> scrub(SmallVolume scrubbed) throws Exception {
        return scrub(scrubbed, 2);
    }

    private static Set<String> scrub(SmallVolume scrubbed, int leaves) throws Exception {
        Set<String> problems = new LinkedHashSet<>();
        try (VolumeScrub scrub =
                new VolumeScrub(host, scrubbed.meta(), scrubbed.data(), new Pace(host.clock(), RATE), leaves)) {
            for (ScrubPlace at = ScrubPlace.START; !at.isDone(); ) {
                VolumeScrub.Piece piece = scrub.read(at);
                assertThat(piece.settled()).isTrue();
                problems.addAll(piece.problems());
                at = ScrubPlace.parse(piece.next().toString());
                assertThat(at).isEqualTo(piece.next());
            }
        }
        return problems;
    }

    @Test
    void findsNothingInASoundVolumeHoweverItIsCut() throws Exception {
        for (int leaves : new int[] {1, 2, 3, 256}) {
            assertThat(scrub(volume, leaves)).as("%d leaves at a time", leaves).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void findsDamagedBlocksOfAllOwners() throws Exception {
        UsedBlocks used = UsedBlocks.of(volume.meta(), host);
        List<String> owners = used.all().stream().map(used::owner).toList();
        assertThat(owners)
                .contains("fs_root", "logs_root", "srch_root", "data_alloc", "server_meta_freed[1] list block")
                .anyMatch(owner -> owner.endsWith("item_root"))
                .anyMatch(owner -> owner.endsWith("bloom block"))
                .anyMatch(owner -> owner.startsWith("srch file"));
        Map<String, Integer> seen = new HashMap<>();
        for (long blkno : used.all()) {
            // The root and a leaf of each tree.
            if (seen.merge(used.owner(blkno), 1, Integer::sum) > 2) {
                continue;
            }
            SmallVolume damaged = volume.copy();
            SmallVolume.flip(damaged.meta(), VolumeLayout.largeOffset(blkno) + 5000);
            Set<String> found = scrub(damaged);
            String name = used.owner(blkno);
            assertThat(found).as(name).anyMatch(problem -> problem.contains("block " + blkno + ": checksum"));
            assertThat(damaged.check(host).problems()).as(name).containsAll(found);
        }
    }

    /** What is wrong with an inode is found if all of it is read together. */
    @Test
    void findsItemsThatContradictEachOther() throws Exception {
        SmallVolume wrong = volume.copy();
        try (EditedVolume edited = new EditedVolume(wrong.meta(), host)) {
            InodeItem inode = edited.inode(dir);
            inode.setNlink(5);
            edited.put(dir, inode);
            edited.commit();
        }
        assertThat(wrong.check(host).problems())
                .containsExactly("directory %d: nlink 5 with 1 subdirectories".formatted(dir));
        assertThat(scrub(wrong, 256))
                .containsExactlyElementsOf(wrong.check(host).problems());
    }

    @Test
    void findsDamageOfBlocksThatNeverMove() throws Exception {
        for (long offset : new long[] {VolumeLayout.smallOffset(VolumeLayout.quorumBlkno(3)) + 100}) {
            SmallVolume damaged = volume.copy();
            SmallVolume.flip(damaged.meta(), offset);
            assertThat(scrub(damaged))
                    .hasSize(1)
                    .containsExactlyElementsOf(damaged.check(host).problems());
        }
        SmallVolume damaged = volume.copy();
        SmallVolume.flip(damaged.data(), VolumeLayout.SUPER_OFFSET + 100);
        assertThat(scrub(damaged))
                .isNotEmpty()
                .containsExactlyElementsOf(damaged.check(host).problems());
    }

    @Test
    void saysThatThereIsNoSuperBlock() throws IOException {
        SmallVolume damaged = volume.copy();
        SmallVolume.flip(damaged.meta(), VolumeLayout.SUPER_OFFSET + 100);
        assertThatThrownBy(() -> scrub(damaged)).isInstanceOf(FsException.class);
    }

    @Test
    void knowsItsPlaceFromOtherText() {
        assertThat(ScrubPlace.parse("")).isNull();
        assertThat(ScrubPlace.parse("items")).isNull();
        assertThat(ScrubPlace.parse("items 00")).isNull();
        assertThat(ScrubPlace.parse("nowhere " + "00".repeat(32))).isNull();
    }
}
