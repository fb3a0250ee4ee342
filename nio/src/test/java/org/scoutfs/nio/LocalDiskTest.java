package org.scoutfs.nio;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The promise of the manual: {@code Files} does on a volume what it does on a local disk, and fails with the same
 * exceptions. Everything is done on both.
 */
@Tag("slow")
class LocalDiskTest {
    private static final List<String> NAMES = List.of(
            "file", "hard", "empty", "full", "full/below", "link", "dangling", "todir", "none", "none/x", "file/x");

    private static final Set<String> LINKS = Set.of("link", "dangling", "todir");

    @FunctionalInterface
    private interface Action {
        Object run(Path dir) throws Exception;
    }

    /**
     * What came of an action.
     *
     * @param answer or an exception
     * @param tree what is there afterwards
     */
    private record Outcome(Object answer, String tree) {
        /** Our exceptions may say more. */
        boolean allows(Outcome other) {
            boolean same = answer instanceof Exception
                    ? answer.getClass().isInstance(other.answer)
                    : answer.equals(other.answer);
            return same && tree.equals(other.tree);
        }
    }

    /** A directory that has something of each kind. */
    private static final class Sample {
        private final Tested tested;
        private Path dir;
        private String made;

        Sample(Tested tested) throws IOException {
            this.tested = tested;
            make();
        }

        private void make() throws IOException {
            dir = Files.createDirectory(tested.directory().resolve("sample"));
            Files.writeString(dir.resolve("file"), "file");
            Files.createLink(dir.resolve("hard"), dir.resolve("file"));
            Files.createDirectory(dir.resolve("empty"));
            Files.createDirectory(dir.resolve("full"));
            Files.writeString(dir.resolve("full/below"), "below");
            Files.createSymbolicLink(dir.resolve("link"), dir.getFileSystem().getPath("file"));
            Files.createSymbolicLink(
                    dir.resolve("dangling"), dir.getFileSystem().getPath("target"));
            Files.createSymbolicLink(dir.resolve("todir"), dir.getFileSystem().getPath("full"));
            made = tree(dir);
        }

        Outcome outcome(Action action) throws IOException {
            Object answer;
            try {
                answer = String.valueOf(action.run(dir));
            } catch (Exception e) {
                answer = e;
            }
            Outcome outcome = new Outcome(answer, tree(dir));
            if (!outcome.tree().equals(made)) {
                Tested.delete(dir.getParent());
                make();
            }
            return outcome;
        }
    }

    private final Sample local = new Sample(Tested.JDK);
    private final Sample volume = new Sample(Tested.SCOUTFS);
    private final List<String> differences = new ArrayList<>();

    LocalDiskTest() throws IOException {}

    @AfterEach
    void deleteSamples() throws IOException {
        Tested.delete(local.dir.getParent());
        Tested.delete(volume.dir.getParent());
    }

    private static String tree(Path dir) throws IOException {
        StringBuilder found = new StringBuilder();
        try (Stream<Path> walk = Files.walk(dir)) {
            for (Path path : (Iterable<Path>) walk.sorted()::iterator) {
                PosixFileAttributes attributes =
                        Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                Object contents = "";
                if (attributes.isSymbolicLink()) {
                    contents = Files.readSymbolicLink(path);
                } else if (attributes.isRegularFile()) {
                    contents = Files.getAttribute(path, "unix:nlink") + " " + Files.readString(path);
                }
                found.append(PosixFilePermissions.toString(attributes.permissions()))
                        .append(' ')
                        .append(dir.relativize(path))
                        .append(' ')
                        .append(contents)
                        .append('\n');
            }
        }
        return found.toString();
    }

    private void compare(String what, Action action) {
        try {
            Outcome expected = local.outcome(action);
            Outcome actual = volume.outcome(action);
            if (!expected.allows(actual)) {
                differences.add(what + "\nlocal disk: " + expected + "\nvolume: " + actual + "\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(what, e);
        }
    }

    @Test
    void copiesAndMoves() throws IOException {
        List<CopyOption[]> copies =
                List.of(new CopyOption[0], new CopyOption[] {StandardCopyOption.REPLACE_EXISTING}, new CopyOption[] {
                    StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS
                });
        List<CopyOption[]> moves =
                List.of(new CopyOption[0], new CopyOption[] {StandardCopyOption.REPLACE_EXISTING}, new CopyOption[] {
                    StandardCopyOption.ATOMIC_MOVE
                });
        for (String source : NAMES) {
            for (String target : NAMES) {
                if (target.equals(source) && LINKS.contains(source)) {
                    // nothing is to be done for one file, but the JDK loses the link
                    continue;
                }
                for (CopyOption[] how : copies) {
                    compare(
                            "copy " + source + " to " + target + " " + List.of(how),
                            dir -> dir.relativize(Files.copy(dir.resolve(source), dir.resolve(target), how)));
                }
                for (CopyOption[] how : moves) {
                    compare(
                            "move " + source + " to " + target + " " + List.of(how),
                            dir -> dir.relativize(Files.move(dir.resolve(source), dir.resolve(target), how)));
                }
                compare(
                        "link " + target + " to " + source,
                        dir -> dir.relativize(Files.createLink(dir.resolve(target), dir.resolve(source))));
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void opens() throws IOException {
        List<OpenOption> options = new ArrayList<>(List.of(StandardOpenOption.values()));
        options.add(LinkOption.NOFOLLOW_LINKS);
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            Collections.shuffle(options, random);
            Set<OpenOption> some = new HashSet<>(options.subList(0, random.nextInt(5)));
            if (!some.contains(StandardOpenOption.WRITE) && !some.contains(StandardOpenOption.APPEND)) {
                // has no effect then, but the JDK forgets NOFOLLOW_LINKS
                some.remove(StandardOpenOption.CREATE_NEW);
            }
            String name = NAMES.get(random.nextInt(NAMES.size()));
            compare("open " + name + " " + some, dir -> {
                try (FileChannel channel = FileChannel.open(dir.resolve(name), some)) {
                    String did = channel.position() + " of " + channel.size();
                    try {
                        did += " wrote " + channel.write(ByteBuffer.wrap(new byte[] {'w'}));
                    } catch (RuntimeException e) {
                        did += " " + e;
                    }
                    try {
                        did += " read " + channel.read(ByteBuffer.allocate(9));
                    } catch (RuntimeException e) {
                        did += " " + e;
                    }
                    return did + " at " + channel.position();
                }
            });
        }
        assertThat(differences).as("seed " + seed).isEmpty();
    }

    @Test
    void looksAndChangesNames() throws IOException {
        for (String plain : NAMES) {
            for (String name : List.of(plain, plain + "/..", "todir/../" + plain)) {
                compare("delete " + name, dir -> Files.deleteIfExists(dir.resolve(name)));
                compare("mkdir " + name, dir -> dir.relativize(Files.createDirectory(dir.resolve(name))));
                compare("mkdirs " + name, dir -> dir.relativize(Files.createDirectories(dir.resolve(name))));
                if (!name.endsWith(".")) {
                    // Linux says that a dot is there, even where nothing is
                    compare("create " + name, dir -> dir.relativize(Files.createFile(dir.resolve(name))));
                }
                compare(
                        "symlink " + name,
                        dir -> dir.relativize(Files.createSymbolicLink(
                                dir.resolve(name), dir.getFileSystem().getPath("x"))));
                compare("readlink " + name, dir -> Files.readSymbolicLink(dir.resolve(name)));
                compare("real " + name, dir -> dir.relativize(dir.resolve(name).toRealPath()));
                compare(
                        "real, links kept " + name,
                        dir -> dir.relativize(dir.resolve(name).toRealPath(LinkOption.NOFOLLOW_LINKS)));
                compare("is " + name, dir -> {
                    Path path = dir.resolve(name);
                    return List.of(
                            Files.exists(path),
                            Files.exists(path, LinkOption.NOFOLLOW_LINKS),
                            Files.notExists(path),
                            Files.isDirectory(path),
                            Files.isRegularFile(path),
                            Files.isHidden(path),
                            Files.isReadable(path),
                            Files.isWritable(path),
                            Files.isExecutable(path));
                });
                compare("list " + name, dir -> {
                    try (Stream<Path> list = Files.list(dir.resolve(name))) {
                        return list.map(dir::relativize).sorted().toList();
                    }
                });
                compare("same " + name, dir -> Files.isSameFile(dir.resolve(name), dir.resolve("file")));
                compare("size " + name, dir -> Files.readAttributes(dir.resolve(name), "isOther"));
                compare(
                        "store " + name,
                        dir -> Files.getFileStore(dir.resolve(name)).isReadOnly());
            }
        }
        assertThat(differences).isEmpty();
    }

    private void set(String name, String attribute, Object value, LinkOption... how) {
        compare("set " + attribute + " of " + name + " " + List.of(how), dir -> {
            Path path = dir.resolve(name);
            try {
                Files.setAttribute(path, attribute, value, how);
                boolean told = value.equals(Files.getLastModifiedTime(path, how));
                return told + " " + new TreeMap<>(Files.readAttributes(path, "unix:mode,uid,gid", how));
            } finally {
                // so that the next one finds none of this
                Files.delete(path);
            }
        });
    }

    @Test
    void setsAttributes() throws IOException {
        Map<String, Object> values = Map.of(
                "lastModifiedTime", FileTime.fromMillis(77_000),
                "posix:lastAccessTime", FileTime.fromMillis(0),
                "creationTime", FileTime.fromMillis(5),
                "posix:permissions", PosixFilePermissions.fromString("rwx--x---"),
                "permissions", PosixFilePermissions.fromString("rwx--x---"),
                "unix:mode", 0751,
                "unix:uid", Files.getAttribute(local.dir, "unix:uid"),
                "unix:gid", Files.getAttribute(local.dir, "unix:gid"),
                "user:colour", new byte[] {1, 2});
        for (String name : NAMES) {
            values.forEach((attribute, value) -> {
                set(name, attribute, value);
                // the JDK changes the permissions of what a link leads to
                if (!LINKS.contains(name)
                        || !Set.of("unix:mode", "posix:permissions").contains(attribute)) {
                    set(name, attribute, value, LinkOption.NOFOLLOW_LINKS);
                }
            });
        }
        assertThat(differences).isEmpty();
    }

    /** What a channel answers to one random request. */
    private static String ask(FileChannel channel, FileChannel other, Random random) {
        int at = random.nextInt(20);
        int size = random.nextInt(12);
        int kind = random.nextInt(13);
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        ByteBuffer[] several = {ByteBuffer.allocate(at / 4), ByteBuffer.allocate(0), buffer, ByteBuffer.allocate(3)};
        String asked = kind + " " + at + " " + size + ": ";
        try {
            Object answer = switch (kind) {
                case 0 -> channel.read(buffer);
                case 1 -> channel.write(buffer);
                case 2 -> channel.read(buffer, at);
                case 3 -> channel.write(buffer, at);
                case 4 -> channel.read(several);
                case 5 -> channel.write(several);
                case 6 -> channel.position(at - 1).position();
                case 7 -> channel.truncate(at - 1).size();
                case 8 -> channel.transferTo(at - 1, size, other);
                case 9 -> channel.transferFrom(other, at - 1, size);
                case 10 -> other.position(at).position();
                case 11 -> channel.read(several, 1, size % 5);
                default -> channel.size();
            };
            return asked + answer + " " + Arrays.toString(bytes) + " at " + channel.position() + ", "
                    + other.position();
        } catch (Exception e) {
            return asked + e.getClass();
        }
    }

    @Test
    void readsAndWrites() throws IOException {
        List<Set<OpenOption>> ways = List.of(
                Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE),
                Set.of(StandardOpenOption.READ),
                Set.of(StandardOpenOption.WRITE),
                Set.of(StandardOpenOption.APPEND));
        long seed = System.nanoTime();
        for (long i = seed; i < seed + 100; i++) {
            long own = i;
            compare("seed " + own, dir -> {
                Random random = new Random(own);
                StringBuilder answers = new StringBuilder();
                try (FileChannel channel = FileChannel.open(dir.resolve("file"), ways.get(random.nextInt(4)));
                        FileChannel other = FileChannel.open(dir.resolve("full/below"), ways.get(0))) {
                    for (int n = 0; n < 30; n++) {
                        answers.append(ask(channel, other, random)).append('\n');
                    }
                }
                answers.append(Arrays.toString(Files.readAllBytes(dir.resolve("file"))));
                answers.append(Arrays.toString(Files.readAllBytes(dir.resolve("full/below"))));
                Files.writeString(dir.resolve("file"), "file");
                Files.writeString(dir.resolve("full/below"), "below");
                return answers;
            });
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void worksBelowAnOpenDirectory() throws IOException {
        Map<String, Below> requests = Map.of(
                "deleteFile",
                        (top, path) -> {
                            top.deleteFile(path);
                            return "";
                        },
                "deleteDirectory",
                        (top, path) -> {
                            top.deleteDirectory(path);
                            return "";
                        },
                "list", (top, path) -> list(top.newDirectoryStream(path)),
                "list no link", (top, path) -> list(top.newDirectoryStream(path, LinkOption.NOFOLLOW_LINKS)),
                "create",
                        (top, path) -> {
                            top.newByteChannel(path, Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE))
                                    .close();
                            return "";
                        },
                "look",
                        (top, path) -> top.getFileAttributeView(path, BasicFileAttributeView.class)
                                .readAttributes()
                                .isDirectory(),
                "move",
                        (top, path) -> {
                            top.move(path, top, path.resolveSibling("hard"));
                            return "";
                        });
        for (String name : NAMES) {
            requests.forEach((what, request) -> compare(what + " " + name, dir -> {
                try (SecureDirectoryStream<Path> top = (SecureDirectoryStream<Path>) Files.newDirectoryStream(dir)) {
                    return request.run(top, dir.getFileSystem().getPath(name));
                }
            }));
        }
        assertThat(differences).isEmpty();
    }

    @FunctionalInterface
    private interface Below {
        Object run(SecureDirectoryStream<Path> top, Path path) throws IOException;
    }

    private static Object list(DirectoryStream<Path> entries) throws IOException {
        try (entries) {
            Set<String> names = new TreeSet<>();
            entries.forEach(entry -> names.add(entry.getParent().getFileName() + "/" + entry.getFileName()));
            return names;
        }
    }

    private static Object answer(FileSystem fileSystem, Random random) {
        List<Path> paths = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            StringBuilder text = new StringBuilder(random.nextInt(3) == 0 ? "/" : "");
            for (int n = random.nextInt(5); n > 0; n--) {
                text.append(List.of("a", "b", "ab", ".", "..", "/", "").get(random.nextInt(7)))
                        .append('/');
            }
            paths.add(fileSystem.getPath(text.toString()));
        }
        Path a = paths.get(0);
        Path b = paths.get(1);
        List<Object> answers = new ArrayList<>(paths);
        for (Action action : List.<Action>of(
                _ -> a.normalize(),
                _ -> a.relativize(b),
                _ -> a.resolve(b),
                _ -> a.resolveSibling(b),
                _ -> a.getParent(),
                _ -> a.getFileName(),
                _ -> a.getRoot(),
                _ -> a.getNameCount(),
                _ -> a.subpath(1, 3),
                _ -> a.startsWith(b),
                _ -> a.endsWith(b),
                _ -> a.equals(b),
                _ -> Integer.signum(a.compareTo(b)),
                _ -> a.isAbsolute())) {
            try {
                answers.add(action.run(a));
            } catch (Exception e) {
                answers.add(e instanceof IllegalArgumentException ? "refused" : e.toString());
            }
        }
        return answers.toString();
    }

    @Test
    void calculatesWithPaths() {
        long seed = System.nanoTime();
        for (long i = seed; i < seed + 20_000; i++) {
            assertThat(answer(Tested.SCOUTFS.fileSystem(), new Random(i)))
                    .as("seed " + i)
                    .isEqualTo(answer(Tested.JDK.fileSystem(), new Random(i)));
        }
    }

    private static Object matches(FileSystem fileSystem, Random random) {
        StringBuilder glob = new StringBuilder("glob:");
        for (int n = random.nextInt(9); n > 0; n--) {
            glob.append("ab/*?[]{}!,\\.&|".charAt(random.nextInt(15)));
        }
        StringBuilder answers = new StringBuilder(glob);
        try {
            var matcher = fileSystem.getPathMatcher(glob.toString());
            for (int i = 0; i < 20; i++) {
                StringBuilder text = new StringBuilder();
                for (int n = random.nextInt(5); n > 0; n--) {
                    text.append("aab/-!,*\\]^".charAt(random.nextInt(11)));
                }
                Path path = fileSystem.getPath(text.toString());
                answers.append(' ').append(path).append(' ').append(matcher.matches(path));
            }
        } catch (IllegalArgumentException e) {
            answers.append(" refused");
        }
        return answers.toString();
    }

    @Test
    void matchesGlobs() {
        long seed = System.nanoTime();
        for (long i = seed; i < seed + 20_000; i++) {
            Object expected = matches(Tested.JDK.fileSystem(), new Random(i));
            Object actual = matches(Tested.SCOUTFS.fileSystem(), new Random(i));
            if (!actual.equals(expected)) {
                differences.add(expected + "\n" + actual + "\n");
            }
        }
        assertThat(differences).isEmpty();
    }
}
