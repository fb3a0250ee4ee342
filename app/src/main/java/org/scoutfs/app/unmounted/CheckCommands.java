package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.check.CheckLimits;
import org.scoutfs.check.CheckProgress;
import org.scoutfs.check.CheckReport;
import org.scoutfs.check.VolumeCheck;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.RepairMark;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.repair.RepairPlan;
import org.scoutfs.repair.UndoFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that check all structures of an unmounted volume. */
public final class CheckCommands {
    private CheckCommands() {}

    @Command(
            name = "check",
            exitCodeList = {"0:The volume is sound.", "1:The command could not look.", "4:It has found problems."},
            description = "Verify all structures of an unmounted volume against each other, and change nothing.",
            footer = {
                "",
                "Contents of files are not read. Warnings are harmless.",
                "It uses all processors, reads a sound volume once, and one with contradictions up to three times to"
                        + " name them.",
                "",
                "Examples:",
                "  scoutfs check /dev/vg/meta /dev/vg/data",
                "  scoutfs check --offline meta.img data.img     after a crash, before the next mount recovers",
                "  scoutfs check copy.img                        made by 'scoutfs image'"
            })
    public static final class Check extends Checking {
        @Override
        public Integer call() throws FsException, IOException {
            try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_ONLY);
                    BlockDevice data = openData();
                    Host host = Host.system()) {
                if (!offline) {
                    if (data != null) {
                        // A killed restore looks like a crashed mount, but no mount can recover it.
                        Signatures.checkNoRestore(data);
                    }
                    UnmountedDevices.requireUnused(meta, "be checked");
                }
                CheckReport report = read(
                        "reading again to name what contradicts itself",
                        (limits, progress) -> data == null
                                ? VolumeCheck.runWithoutData(host, meta, limits, progress)
                                : VolumeCheck.run(host, meta, data, limits, progress));
                show(report);
                return report.isClean() ? 0 : PROBLEMS;
            }
        }

        private void show(CheckReport report) {
            Output rows = Output.of(out(), json);
            show(rows, "problem", "problem", report.problems());
            show(rows, "warning", "warning", report.warnings());
            String state = report.isClean() ? "clean" : report.problemCount() + " problems";
            rows.row(NamedValues.shownAs("%s: %s; %d inodes, %d directory entries, %d metadata blocks lost\n"
                            .formatted(
                                    NameText.of(metaPath),
                                    state,
                                    report.inodes(),
                                    report.entries(),
                                    report.leakedMetaBlocks()))
                    .flag("clean", report.isClean())
                    .unsigned("problems", report.problemCount())
                    .unsigned("inodes", report.inodes())
                    .unsigned("entries", report.entries())
                    .unsigned("leaked_meta_blocks", report.leakedMetaBlocks()));
            rows.end();
            if (report.hasNamelessInodes()) {
                err().println("check: some inodes have no name. If the kernel module has had this volume, that is a"
                        + " known defect of it: a create that fails, as in a race with another host,"
                        + " leaves an empty inode. 'scoutfs repair' moves them to /lost+found");
            }
        }
    }

    @Command(
            name = "repair",
            exitCodeList = {
                "0:The volume is sound.",
                "1:The command failed, or the volume is in use.",
                "3:--apply repairs everything, or the rest if it comes after --apply.",
                "4:Problems are left that it cannot repair."
            },
            description = "Show what can be repaired in an unmounted volume, and repair it with --apply.",
            footer = {
                "",
                "It repairs only what follows from something that is whole: records of free space and bloom blocks"
                    + " that are damaged themselves, metadata blocks that are neither used nor free, wrong counts and"
                    + " totals, items that an index lacks or has too much, names that lack one of their items. Files"
                    + " without a name come to /lost+found, names without a file are removed. It never changes"
                    + " contents of files, attributes, or names of files that exist.",
                "Before --apply changes the volume, it writes an undo file. Keep that until the volume has proved good:"
                        + " --undo brings back every byte, as long as the volume was not mounted since.",
                "",
                "Examples:",
                "  scoutfs repair /dev/vg/meta /dev/vg/data     shows the plan",
                "  scoutfs repair --apply --undo-file /root/meta.undo /dev/vg/meta /dev/vg/data",
                "  scoutfs repair --undo /root/meta.undo /dev/vg/meta"
            })
    public static final class Repair extends Checking {
        private static final int REPAIRABLE = 3;

        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

        @Option(names = "--apply", description = "Mend the volume.")
        private boolean apply;

        @Option(
                names = "--undo-file",
                paramLabel = "FILE",
                description = "Keep what --apply changes in this file, which must not exist (default:"
                        + " scoutfs-repair-FSID-TIME.undo in this directory).")
        private @Nullable Path undoFile;

        @Option(
                names = "--undo",
                paramLabel = "FILE",
                description = "Take back the repair that has written this undo file.")
        private @Nullable Path undo;

        @Override
        public Integer call() throws FsException, IOException {
            if (undo != null) {
                if (apply || undoFile != null) {
                    throw mistake("--undo goes with neither --apply nor --undo-file");
                }
                return undo(undo);
            }
            if (undoFile != null && !apply) {
                throw mistake("--undo-file needs --apply");
            }
            try (BlockDevice meta =
                            UnmountedDevices.open("meta", metaPath, apply ? Access.READ_WRITE : Access.READ_ONLY);
                    BlockDevice data = openData();
                    Host host = Host.system()) {
                SuperBlock superBlock = UnmountedDevices.readMetaSuper(meta);
                if (!offline) {
                    UnmountedDevices.requireUnused(
                            meta,
                            superBlock,
                            "be repaired, or --offline be given if no host has it mounted and it cannot be mounted");
                }
                String name = "scoutfs-repair-%016x-%s.undo".formatted(superBlock.fsid(), TIME.format(Instant.now()));
                Path kept = undoFile != null ? undoFile : Path.of(name);
                if (apply && Files.exists(kept)) {
                    throw new FsException(
                            Errno.EEXIST,
                            "'" + NameText.of(kept) + "' exists already",
                            new Advice("name a new file. If it is the undo file of an earlier repair, keep it"));
                }
                RepairPlan plan = read(
                        "reading again", (limits, progress) -> RepairPlan.make(host, meta, data, limits, progress));
                boolean changes = apply && !plan.repairs().isEmpty();
                if (changes) {
                    apply(plan, kept);
                }
                show(plan, changes ? kept : null);
                return exitCode(plan);
            }
        }

        private void apply(RepairPlan plan, Path kept) throws FsException {
            try {
                plan.apply(kept);
            } catch (IOException e) {
                String name = NameText.of(kept);
                throw new FsException(
                        Errno.EIO,
                        "the repair was not finished: " + e.getMessage(),
                        new Advice(
                                Files.exists(kept)
                                        ? "'scoutfs repair --undo " + name + " " + NameText.of(metaPath)
                                                + "' makes the volume what it was"
                                        : "nothing has changed. Name an --undo-file that can be written"));
            }
        }

        private int undo(Path file) throws FsException, IOException {
            UndoFile changes = UndoFile.open(file);
            try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_WRITE)) {
                // That on the device may be torn.
                if (!offline) {
                    UnmountedDevices.requireUnused(
                            meta, changes.superBlock(), "take back a repair, or --offline be given as for the repair");
                }
                changes.undo(meta);
            }
            String size = ByteSizes.humanSpaced(changes.bytes());
            Output rows = Output.of(out(), json);
            rows.row(NamedValues.shownAs(NameText.of(metaPath) + ": as before the repair; " + size + " brought back\n")
                    .unsigned("restored_bytes", changes.bytes()));
            rows.end();
            return 0;
        }

        private int exitCode(RepairPlan plan) {
            if (!plan.left().isClean()) {
                return PROBLEMS;
            }
            boolean all = plan.repairs().isEmpty() || apply;
            return all && !plan.hasMore() ? 0 : REPAIRABLE;
        }

        /** @param kept the undo file, if the plan was applied */
        private void show(RepairPlan plan, @Nullable Path kept) {
            CheckReport left = plan.left();
            String volume = NameText.of(metaPath);
            Output rows = Output.of(out(), json);
            show(rows, "repair", kept == null ? "can be mended" : "mended", plan.repairs());
            show(rows, "not_mended", "not mended", plan.ineffective());
            show(rows, "left", "cannot be mended yet by this command", left.problems());
            if (!plan.obstacle().isEmpty()) {
                rows.decoration("the rest cannot be mended, since " + plan.obstacle() + "\n");
            }
            int repairs = plan.repairs().size();
            String possible = kept == null ? " possible" : "";
            NamedValues sums = NamedValues.shownAs("%s: %d repairs%s, %d problems left\n"
                            .formatted(volume, repairs, possible, left.problemCount()))
                    .flag("applied", kept != null)
                    .unsigned("repairs", repairs)
                    .unsigned("left", left.problemCount())
                    .flag("more", plan.hasMore());
            if (!plan.obstacle().isEmpty()) {
                sums.text("obstacle", plan.obstacle());
            }
            if (!plan.markFailure().isEmpty()) {
                sums.text("not_marked", plan.markFailure());
            }
            if (kept != null) {
                sums.text("undo_file", kept.toString());
            }
            rows.row(sums);
            rows.decoration(advice(plan, kept));
            rows.end();
        }

        /** What to do next. */
        private String advice(RepairPlan plan, @Nullable Path kept) {
            CheckReport left = plan.left();
            StringBuilder text = new StringBuilder();
            if (kept != null) {
                text.append("To take the repair back, before the next mount: scoutfs repair --undo ")
                        .append(NameText.of(kept) + " " + NameText.of(metaPath) + "\n");
            } else if (!plan.repairs().isEmpty()) {
                text.append("Nothing was changed. Add --apply to mend it.\n");
            }
            if (!plan.markFailure().isEmpty()) {
                text.append("Archive agents will not notice this repair: its mark cannot be written, since ")
                        .append(plan.markFailure() + ". Set it on the mounted volume before an agent starts: ")
                        .append("setfattr -n " + RepairMark.NAME + " -v \"$(date +%s%N)\" MOUNTPOINT\n");
            }
            if (plan.hasMore()) {
                text.append("There is more to mend than one run can do: ")
                        .append(kept == null ? "apply this, and run the command again.\n" : "run the command again.\n");
            }
            if (left.leakedMetaBlocks() > 0 && !left.isClean()) {
                text.append(Counted.of(left.leakedMetaBlocks(), "metadata block is", "metadata blocks are"))
                        .append(" neither used nor free. That stays so while there are problems, since what is missing"
                                + " elsewhere could be there.\n");
            }
            if (!left.isClean()) {
                text.append(
                        left.hasSoundStructures()
                                ? "All metadata blocks are whole. What is left concerns the files and attributes named"
                                        + " above: mount the volume, and compare them with the archive or a backup.\n"
                                : "Metadata blocks are damaged: do not mount the volume, which could write over files."
                                        + " Copy the metadata with 'scoutfs image', ask for help with it, and restore"
                                        + " what you need from the archive or a backup.\n");
            }
            return text.toString();
        }
    }

    /** A command that checks all structures of a volume that no host has mounted. */
    @Command
    abstract static class Checking extends UnmountedCommand {
        /** Exit code as fsck(8) has it: errors are left uncorrected. */
        static final int PROBLEMS = 4;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "DATA-DEVICE",
                description = "Name the volume's data device, which is only read. Leave it out for a copy that"
                        + " 'scoutfs image' has made.")
        private @Nullable Path dataPath;

        @Option(
                names = {"-F", "--offline"},
                description =
                        "Confirm that the volume is mounted nowhere, although mounts that crashed make it look so.")
        boolean offline;

        @Option(names = "--json", description = "Print one JSON object a line: all that was found, then the sums.")
        boolean json;

        @Option(
                names = "--memory",
                paramLabel = "SIZE",
                converter = ByteSizes.SizeConverter.class,
                defaultValue = "256M",
                description =
                        "Use this much memory for blocks and for naming contradictions (default: ${DEFAULT-VALUE})."
                                + " A volume with very many of them needs more to name all.")
        private long memory;

        @Mixin
        private final ProgressOption progressOption = new ProgressOption();

        /** Reads a volume and says meanwhile how far it is. */
        interface Reading<T> {
            T read(CheckLimits limits, CheckProgress progress) throws FsException, IOException;
        }

        /** Null if none was given. */
        final @Nullable BlockDevice openData() throws FsException {
            return dataPath == null ? null : UnmountedDevices.open("data", dataPath, Access.READ_ONLY);
        }

        /** @param again what it does when it reads the volume once more */
        final <T> T read(String again, Reading<T> reading) throws FsException, IOException {
            String name = commandLine().getCommandName();
            CheckLimits limits = new CheckLimits(
                    Math.max(memory, CheckLimits.MIN_MEMORY_BYTES),
                    CheckLimits.standard().threads());
            try (ReadingProgress progress = new ReadingProgress(err(), progressOption, name, again)) {
                return reading.read(limits, progress);
            } catch (OutOfMemoryError e) {
                throw new FsException(
                        Errno.ENOMEM,
                        "the %s needs more than %d MiB: give it less --memory, or set SCOUTFS_JAVA_OPTS=-Xmx..."
                                .formatted(name, Runtime.getRuntime().maxMemory() >> 20),
                        e);
            }
        }

        /** @param before how each sentence begins where it is shown as text */
        static void show(Output rows, String kind, String before, List<String> sentences) {
            for (String sentence : sentences) {
                rows.row(NamedValues.shownAs(before + ": " + ShownText.of(sentence) + "\n")
                        .text(kind, sentence));
            }
        }
    }

    /** Says how far a command is that reads all metadata: a line for each time that it does. */
    static final class ReadingProgress implements CheckProgress, AutoCloseable {
        private final PrintWriter err;
        private final ProgressOption option;
        private final String command;
        private final String again;
        private int readings;
        private @Nullable Progress progress;

        /**
         * Says nothing yet.
         *
         * @param command its name
         * @param again what it does after the first time
         */
        ReadingProgress(PrintWriter err, ProgressOption option, String command, String again) {
            this.command = command;
            this.again = again;
            this.err = err;
            this.option = option;
        }

        @Override
        public void begins(long bytes) {
            close();
            String what = readings++ == 0 ? command : command + ": " + again;
            progress = option.start(err, what, Progress.Unit.BYTES, bytes, false);
        }

        @Override
        public void done(long bytes) {
            if (progress != null) {
                progress.add(bytes);
            }
        }

        @Override
        public void close() {
            if (progress != null) {
                progress.close();
                progress = null;
            }
        }
    }
}
