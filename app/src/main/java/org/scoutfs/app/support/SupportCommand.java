package org.scoutfs.app.support;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.WatchCommand;
import org.scoutfs.app.mount.ClassPath;
import org.scoutfs.app.support.SupportArchive.Part;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.system.HostName;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scoutfs support}. */
@Command(
        name = "support",
        description = {
            "Put all that a bug report needs about this host's mounts into one archive.",
            "That is versions, options, figures, logs, locks, quorum state and threads, but no contents of files and no"
                    + " passwords. A mount that hangs costs some seconds and its own part; report.txt in the archive"
                    + " says what is missing."
        },
        footer = {
            "",
            "Names of files, devices, hosts and buckets and IP addresses are in it as they are, unless --obscure puts"
                    + " other words for them, the same for the same name. Look at the archive before you give it away.",
            "",
            "Examples:",
            "  scoutfs support",
            "  scoutfs support --obscure -o /tmp/report.tar.gz",
            "  scoutfs support --obscure=WORD      the same words on all hosts with this WORD",
            "  scoutfs support --check /dev/vg/meta --check /dev/vg/data"
        })
public final class SupportCommand extends WatchCommand {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);
    private static final long TIMEOUT_MS = 3_000;
    private static final long CHECK_MS = 600_000;
    private static final int KEY_BYTES = 32;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "Write this file, which must not exist (default: scoutfs-support-TIME.tar.gz in this directory).")
    private @Nullable Path output;

    @Option(
            names = "--obscure",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "WORD",
            description =
                    "Put other words for names and addresses. Keep WORD secret: it lets a guessed name be verified.")
    private @Nullable String obscure;

    @Option(
            names = "--check",
            paramLabel = "DEVICE",
            description = "Also check a volume that is not mounted, for ten minutes at most. Give this option for its"
                    + " metadata device, and again for its data device.")
    private List<Path> devices = new ArrayList<>();

    @Override
    public Integer call() throws FsException, InterruptedException {
        check(
                devices.isEmpty() || devices.size() == 2,
                "--check is needed twice: for the metadata and the data device");
        Instant now = Instant.now();
        String name = "scoutfs-support-" + TIME.format(now.atZone(ZoneId.systemDefault()));
        Path file = output == null ? Path.of(name + ".tar.gz") : output;
        List<MountFacts> mounts = new MountReader(run, List.of(), TIMEOUT_MS).read();
        SupportArchive archive = create(file, name, now.getEpochSecond(), mounts);
        boolean complete = false;
        try {
            for (Part part : parts(mounts)) {
                archive.take(part).forEach(out()::println);
            }
            archive.close();
            complete = true;
            out().println("wrote " + NameText.of(file) + ", " + Files.size(file) / 1024 + " KiB"
                    + (obscure == null ? "; names and addresses are in it: see --obscure" : ""));
            return 0;
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot write '" + NameText.of(file) + "': " + Reason.of(e), e);
        } finally {
            if (!complete) {
                archive.remove();
            }
        }
    }

    private SupportArchive create(Path file, String name, long seconds, List<MountFacts> mounts) throws FsException {
        try {
            return new SupportArchive(file, name, seconds, words(mounts));
        } catch (FileAlreadyExistsException e) {
            throw new FsException(Errno.EEXIST, "'" + NameText.of(file) + "' exists: name another file with -o", e);
        } catch (IOException e) {
            throw new FsException(
                    Errno.EIO,
                    "cannot make '" + NameText.of(file) + "', name another file with -o: " + Reason.of(e),
                    e);
        }
    }

    private UnaryOperator<String> words(List<MountFacts> mounts) {
        if (obscure == null) {
            return UnaryOperator.identity();
        }
        byte[] key = Obscurer.key(obscure);
        if (obscure.isEmpty()) {
            key = new byte[KEY_BYTES];
            new SecureRandom().nextBytes(key);
        }
        List<String> known = new ArrayList<>(stores);
        known.add(HostName.now());
        // as the journal may have it
        known.add(HostName.now().replaceFirst("\\..*", ""));
        mounts.forEach(mount -> known.addAll(List.of(mount.mountPoint(), mount.metaDevice())));
        devices.forEach(device -> known.add(NameText.of(device)));
        Obscurer obscurer = new Obscurer(key, known);
        stores.forEach(obscurer::learn);
        return obscurer::text;
    }

    private List<Part> parts(List<MountFacts> mounts) {
        List<Part> parts = new ArrayList<>();
        parts.add(HostParts.versions());
        List<String> status = new ArrayList<>(List.of("status", "--mounts", NameText.of(run)));
        stores.forEach(store -> status.addAll(List.of("--store", store)));
        parts.add(command("status.txt", 6 * HostParts.LIMIT_MS, status));
        mounts.stream()
                .filter(MountFacts::isUp)
                .map(MountFacts::metaDevice)
                .filter(meta -> !meta.isEmpty())
                .distinct()
                .forEach(meta -> parts.add(command(
                        "volume-" + parts.size() + ".txt",
                        2 * HostParts.LIMIT_MS,
                        List.of("status", "--long", "--mounts", NameText.of(run), meta))));
        List<Path> logs = new ArrayList<>();
        for (MountFacts mount : mounts) {
            parts.addAll(MountParts.of(run.resolve(mount.ident())));
            logs.addAll(MountParts.log(mount));
        }
        parts.add(HostParts.logs(logs));
        parts.add(HostParts.systemLogs());
        parts.add(HostParts.configuration());
        if (!devices.isEmpty()) {
            List<String> check = List.of("check", NameText.of(devices.getFirst()), NameText.of(devices.getLast()));
            parts.add(command("check.txt", CHECK_MS, check));
        }
        return parts;
    }

    /** What a command of this program prints, in a process of its own: whatever it waits for, it can be ended. */
    private Part command(String file, long limitMs, List<String> words) {
        List<String> command = ClassPath.scoutfs();
        command.addAll(words);
        return new Part("scoutfs " + words.getFirst(), limitMs + HostParts.LIMIT_MS, to -> {
            Program program = Program.run(limitMs, command);
            boolean ended = program.exitCode() >= 0;
            to.add(file, program.text() + (ended ? "exit code " + program.exitCode() + "\n" : ""));
            if (!ended) {
                to.miss("it does not end");
            }
        });
    }
}
