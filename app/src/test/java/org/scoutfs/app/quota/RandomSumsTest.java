package org.scoutfs.app.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.app.quota.QuotaHost.ROOT;

import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.QuotaSum;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.format.QuotaOwner.Kind;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.Vfs;

/**
 * Two mounts change files at random, and each has a service. Files also change between a service's reading and its
 * writing, and services are killed between any two marks. In the end the sums are those of a walk.
 */
@Tag("slow")
class RandomSumsTest {
    private static final int ROUNDS = 40;

    private final Random random = new Random(Seeds.next("RandomSumsTest"));
    private final List<Name> files = new ArrayList<>();
    private final List<Long> directories = new ArrayList<>(List.of(Vfs.ROOT_INO));
    private int made;
    private boolean disturbs = true;

    private record Name(long directory, String text, long ino, boolean regular) {}

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @RepeatedTest(2)
    void sumsAreThoseOfAWalk() throws Exception {
        QuotaHost.simulate((a, b) -> {
            List<QuotaHost> hosts = List.of(a, b);
            QuotaService[] services = {a.service(disturbed(a, b)), b.service(disturbed(b, a))};
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = random.nextInt(12); i > 0; i--) {
                    change(hosts.get(random.nextInt(2)).vfs);
                }
                int at = random.nextInt(2);
                QuotaHost host = hosts.get(at);
                try {
                    if (random.nextInt(3) == 0) {
                        host.service(disturbed(host, hosts.get(1 - at))).once();
                    } else {
                        host.serve(random.nextInt(8) == 0 ? 70 : 5, services[at]);
                    }
                } catch (Killed _) {
                    services[at] = host.service(disturbed(host, hosts.get(1 - at)));
                }
            }
            disturbs = false;
            a.serve(QuotaService.TAKEOVER_SECONDS + 30, services);

            assertThat(a.sums()).isEqualTo(walk(b.vfs)).hasSizeGreaterThan(4);
        });
    }

    private VolumeIndexes disturbed(QuotaHost host, QuotaHost other) {
        return (VolumeIndexes) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {VolumeIndexes.class}, (_, method, arguments) -> {
                    if (disturbs && method.getName().equals("change") && arguments[0] instanceof List<?> all) {
                        if (!all.isEmpty() && random.nextBoolean()) {
                            change(other.vfs);
                            other.service().once();
                        }
                        if (!all.isEmpty() && random.nextInt(5) == 0) {
                            host.indexes.change(
                                    all.stream()
                                            .limit(random.nextInt(all.size() + 1))
                                            .map(AttributeChange.class::cast)
                                            .toList(),
                                    VolumeIndexes.Failed.THROW);
                            throw new Killed();
                        }
                    }
                    return method.invoke(host.indexes, arguments);
                });
    }

    private void change(Vfs vfs) throws FsException {
        long directory = directories.get(random.nextInt(directories.size()));
        String text = "n" + made++;
        byte[] name = NameText.encode(text);
        int what = files.isEmpty() ? 0 : random.nextInt(12);
        if (what < 4) {
            Attributes created = switch (what) {
                case 1 -> vfs.symlink(ROOT, directory, name, name);
                case 2 -> vfs.mknod(ROOT, directory, name, Modes.S_IFIFO | 0644, 0);
                default -> vfs.mknod(ROOT, directory, name, Modes.S_IFREG | 0644, 0);
            };
            files.add(new Name(directory, text, created.ino(), Modes.isRegular(created.mode())));
            vfs.forget(created.ino(), 1);
        } else if (what == 4) {
            directories.add(vfs.mkdir(ROOT, directory, name, 0755).ino());
        } else {
            Name file = files.get(files.size() - 1 - random.nextInt(Math.min(files.size(), 8)));
            vfs.lookup(ROOT, file.directory, NameText.encode(file.text));
            change(vfs, what, file, new Name(directory, text, file.ino, file.regular));
            vfs.forget(file.ino, 1);
        }
    }

    private void change(Vfs vfs, int what, Name file, Name unused) throws FsException {
        long ino = random.nextInt(4) == 0 ? file.directory : file.ino;
        switch (what) {
            case 5 -> vfs.setattr(ROOT, ino, AttributeChanges.NONE.withOwner(random.nextInt(3) - 2, null));
            case 6 -> vfs.setattr(ROOT, ino, AttributeChanges.NONE.withOwner(null, random.nextInt(3)));
            case 7 -> setProject(vfs, ino, random.nextInt(3) - 1);
            case 8 -> {
                vfs.link(ROOT, file.ino, unused.directory, NameText.encode(unused.text));
                vfs.forget(file.ino, 1);
                files.add(unused);
            }
            case 9 -> {
                vfs.unlink(ROOT, file.directory, NameText.encode(file.text));
                files.remove(file);
            }
            default -> {
                if (file.regular && what == 10) {
                    vfs.setattr(ROOT, file.ino, AttributeChanges.NONE.withSize(random.nextInt(20_000)));
                } else if (file.regular) {
                    OpenFile open = vfs.open(ROOT, file.ino, Modes.O_WRONLY);
                    vfs.write(open, random.nextInt(50_000), MemorySegment.ofArray(new byte[100]), false);
                    vfs.release(open);
                }
            }
        }
    }

    static void setProject(Vfs vfs, long ino, long project) throws FsException {
        vfs.archiveFiles()
                .setAttrX(
                        ROOT,
                        ino,
                        new ArchiveFiles.AttrX(
                                ArchiveFiles.ATTR_PROJECT_ID,
                                0,
                                0,
                                0,
                                0,
                                0,
                                0,
                                Timespec.ZERO,
                                Timespec.ZERO,
                                0,
                                false,
                                project));
    }

    private static Map<QuotaOwner, QuotaSum> walk(Vfs vfs) throws FsException {
        Map<Long, Attributes> inodes = new HashMap<>();
        walk(vfs, Vfs.ROOT_INO, inodes);
        Map<QuotaOwner, QuotaSum> sums = new TreeMap<>();
        for (Attributes inode : inodes.values()) {
            for (QuotaOwner owner : List.of(
                    new QuotaOwner(Kind.USER, Integer.toUnsignedLong(inode.uid())),
                    new QuotaOwner(Kind.GROUP, Integer.toUnsignedLong(inode.gid())),
                    new QuotaOwner(Kind.PROJECT, inode.project()))) {
                sums.merge(
                        owner,
                        new QuotaSum(Modes.isDirectory(inode.mode()) ? 0 : inode.size(), 1),
                        (x, y) -> new QuotaSum(x.bytes() + y.bytes(), x.inodes() + y.inodes()));
            }
        }
        sums.remove(new QuotaOwner(Kind.PROJECT, 0));
        return sums;
    }

    private static void walk(Vfs vfs, long directory, Map<Long, Attributes> into) throws FsException {
        List<byte[]> names = new ArrayList<>();
        OpenFile open = vfs.open(ROOT, directory, 0);
        vfs.readdir(open, 2, false, (name, _, _, _, _) -> names.add(name));
        vfs.release(open);
        for (byte[] name : names) {
            Attributes found = vfs.lookup(ROOT, directory, name);
            into.put(found.ino(), found);
            if (Modes.isDirectory(found.mode())) {
                walk(vfs, found.ino(), into);
            }
        }
    }
}
