package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.Seeds;
import org.scoutfs.mount.Mount;
import org.scoutfs.nio.ScoutfsFileSystem;

/**
 * A FUSE mount, this JVM and another one have a volume at the same time. What one changes, the others see as soon as
 * its call has returned, whatever they had in their caches. {@code -Dscoutfs.doors.changes=1000} for a long run.
 */
@Tag("slow")
class ThreeDoorsIT {
    private static final int PORT = 23996;
    private static final int CHANGES = Integer.getInteger("scoutfs.doors.changes", 30);
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    /** Executes an order of {@link FilesByOrder}. */
    @FunctionalInterface
    private interface Door {
        String ask(String order) throws Exception;
    }

    /** What a file has, as {@link FilesByOrder} shows it. */
    private record Contents(String text, boolean program) {}

    private final Map<String, Contents> expected = new TreeMap<>();

    @Test
    void changesAreSeenAtOnceThroughAllDoors(@TempDir Path dir) throws Exception {
        Programs.require("truncate", "umount");
        Random random = new Random(Seeds.next("ThreeDoorsIT"));
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            String meta = volume.meta().toString();
            String data = volume.data().toString();
            try (OtherJvm fuse = new OtherJvm(volume.mountPoint().toString());
                    OtherJvm other = new OtherJvm(meta, data);
                    FileSystem mine = FilesByOrder.mount(meta, data)) {
                Path root = mine.getPath("/");
                List<Door> doors = List.of(fuse, other, order -> FilesByOrder.execute(root, order));
                for (int i = 0; i < CHANGES; i++) {
                    int changer = random.nextInt(doors.size());
                    String order = nextChange(random, i);
                    doors.get(changer).ask(order);
                    for (int looker = 0; looker < doors.size(); looker++) {
                        assertThat(doors.get(looker).ask("look"))
                                .as("door %d after change %d, '%s' through door %d", looker, i, order, changer)
                                .isEqualTo(shown());
                    }
                }
                assertThat(fuse.ask("open")).contains("use its files as those of any directory");
                other.end();
                fuse.end();
            }
            volume.unmount();
            volume.check();
        }
    }

    /** An order that succeeds, and what it does to {@link #expected}. */
    private String nextChange(Random random, int number) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        Contents old = expected.get(name);
        if (old == null || random.nextInt(4) == 0) {
            expected.put(name, new Contents("text" + number, old != null && old.program()));
            return "write " + name + " text" + number;
        }
        return switch (random.nextInt(4)) {
            case 0 -> {
                expected.put(name, new Contents(old.text() + "+" + number, old.program()));
                yield "append " + name + " +" + number;
            }
            case 1 -> {
                String target = NAMES.get(random.nextInt(NAMES.size()));
                expected.remove(name);
                expected.put(target, old);
                yield "move " + name + " " + target;
            }
            case 2 -> {
                expected.put(name, new Contents(old.text(), true));
                yield "permit " + name;
            }
            default -> {
                expected.remove(name);
                yield "delete " + name;
            }
        };
    }

    private String shown() {
        Map<String, String> files = new TreeMap<>();
        expected.forEach((name, file) -> files.put(
                name + (file.program() ? "*" : ""),
                file.text() + ":" + file.text().length()));
        return files.toString();
    }

    /** {@link FilesByOrder} as a process. */
    private static final class OtherJvm implements Door, AutoCloseable {
        private static final long SECONDS = 60;

        private final Process process;
        private final PrintStream orders;
        private final BufferedReader answers;

        OtherJvm(String... words) throws Exception {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-ea:org.scoutfs...",
                    "-XX:+UseSerialGC",
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    String.join(
                            File.pathSeparator,
                            classes(FilesByOrder.class),
                            classes(ScoutfsFileSystem.class),
                            classes(Mount.class)),
                    FilesByOrder.class.getName()));
            command.addAll(List.of(words));
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            orders = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
            answers = process.inputReader(StandardCharsets.UTF_8);
        }

        private static String classes(Class<?> type) throws Exception {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        }

        /** A door that hangs does not hang the test. */
        @Override
        public String ask(String order) throws Exception {
            orders.println(order);
            FutureTask<@Nullable String> answer = new FutureTask<>(answers::readLine);
            Thread.ofVirtual().start(answer);
            return String.valueOf(answer.get(SECONDS, TimeUnit.SECONDS));
        }

        /** It unmounts what it has mounted. */
        void end() throws InterruptedException {
            orders.close();
            assertThat(process.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isZero();
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
