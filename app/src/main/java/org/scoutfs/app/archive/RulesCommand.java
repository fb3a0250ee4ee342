package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.BadRulesException;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuleStores;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.rules.RulesCheck;
import org.scoutfs.archive.rules.RulesPreview;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.host.Host;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code scoutfs archive rules}: shows or sets the rules of a volume. */
@Command(
        name = "rules",
        exitCodeList = {"130:SIGINT has ended the dry run.", "143:SIGTERM has ended the dry run."},
        description = {
            "Show or set the rules by which files are archived and released.",
            "The rules are kept in the volume, so the agents of all hosts follow them within seconds."
                    + " --set replaces all existing rules. A rules file with an error is refused, and the old"
                    + " rules stay."
        },
        footer = {
            "",
            "The rules file is TOML. The first [[rule]] that matches a file applies to it. Values"
                    + " that the rule does not set come from the settings of the volume. An empty rules file"
                    + " removes all rules.",
            "",
            "  name = \"scratch\"           shown by 'scoutfs archive state --explain'",
            "  path = \"/projects/*/tmp\"   from the root of the volume, with all below it",
            "  files = [\"*.o\", \"core\"]    names of files",
            "  min_size, max_size         such as \"10M\"",
            "  owner, project             one, or a list",
            "  stores = [\"cold\"]          only these stores get a copy",
            "  copies = 3                 needed before a release, in place of min-copies",
            "  settle =  \"1h\"              as the setting settle, also for small files",
            "  release_after = \"7d\"       or \"never\": then only for space or on request",
            "  archive = false            no copy, and no release",
            "  release = false            never released",
            "  stub, stub_end             bytes that stay online at the start, and at the end",
            "",
            "Names in path and files may contain *, ?, [a-z], [!x] and {a,b}, as in a shell. Write"
                    + " [*] or [[] to match such a character itself. A rule that can never match is refused.",
            "",
            "A section [pins] sets the size that each user may pin (default 100G), and the longest"
                    + " time for a pin (default 90d).",
            "",
            "Examples:",
            "  scoutfs archive rules -p /mnt/volume > rules.toml",
            "  scoutfs archive rules -p /mnt/volume --set rules.toml --dry-run",
            "  scoutfs archive rules -p /mnt/volume --set rules.toml"
        })
final class RulesCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private VolumePath mount = new VolumePath();

    @Option(
            names = "--set",
            paramLabel = "FILE",
            description = "Replace all rules with those in this file; - is standard input.")
    private @Nullable String file;

    @Option(
            names = {"-n", "--dry-run"},
            description = "With --set, change nothing: check the rules file, count the files that each rule"
                    + " matches, and show what would change for them. This reads the inode of every file.")
    private boolean dryRun;

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Override
    public Integer call() throws FsException, IOException {
        if (dryRun && file == null) {
            throw new ParameterException(commandLine(), "--dry-run needs --set");
        }
        try (Host host = Host.system();
                Volume volume = MountedVolume.supported(mount.get())) {
            requireRules(volume);
            if (file == null) {
                show(volume);
                return 0;
            }
            return set(volume, file, host);
        }
    }

    /** Throws unless the caller is root. To other users, the rules attribute would seem to be missing. */
    private static void requireRules(Volume volume) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        try {
            indexes.totals(0, 0, 0, 1);
        } catch (FsException e) {
            if (e.errno() != Errno.EPERM) {
                throw e;
            }
            throw new FsException(
                    Errno.EPERM,
                    "only root can read and set rules",
                    new Advice("'scoutfs archive state --explain FILE' shows the rule of a file"));
        }
    }

    private void show(Volume volume) throws FsException {
        String rules = StoredRules.read(volume);
        RuleStores stores = RuleStores.read(volume, ArchiveSettings.read(volume));
        String text = stores.text();
        stores.gaps().forEach(gap -> err().println("rules: " + gap.text()));
        if (text.isBlank()) {
            err().println("rules: the volume has none; the settings of the volume apply to all files");
        }
        remarkOnOutdatedPatterns(rules);
        ShownWriter.exact(out()).print(text);
        out().flush();
    }

    private void remarkOnOutdatedPatterns(@Nullable String rules) {
        if (rules != null && StoredRules.hasOutdatedPatterns(rules)) {
            err().println("rules: [, { and \\ are plain characters in the volume's rules; in rules that you set now,"
                    + " write [[], [{] and \\\\ for these characters");
        }
    }

    /** Checks the rules in a file and sets them, or previews them in a dry run. Returns the exit code. */
    private int set(Volume volume, String name, Host host) throws FsException, IOException {
        remarkOnOutdatedPatterns(StoredRules.read(volume));
        ArchiveSettings settings = ArchiveSettings.read(volume);
        try {
            String text = read(name);
            String value = StoredRules.encode(
                    text,
                    new StoredRules.Names(RulesCommand::uid, store -> id(store, settings)),
                    host.random().nextLong());
            Rules rules = StoredRules.decode(value);
            newCheck().check(rules).forEach(warning -> err().println("rules: " + name + ", " + warning));
            if (!dryRun) {
                StoredRules.write(volume, value);
                try (VolumeStores stores = new VolumeStores(
                        mount.get(), host, ArchiveTarget.log(commandLine().getCommandSpec()))) {
                    stores.note(Counted.of(rules.all().size(), "rule") + " set");
                }
            }
            out().println(Counted.of(rules.all().size(), "rule") + (dryRun ? " would be set" : " set"));
            return dryRun ? preview(volume, rules, settings) : 0;
        } catch (BadRulesException e) {
            throw new FsException(
                    Errno.EINVAL,
                    name + ", " + e.getMessage(),
                    new Advice("the old rules stay; 'scoutfs archive rules --help' lists the keys"));
        }
    }

    private RulesCheck newCheck() throws IOException {
        Path given = NameText.path(mount.get()).toAbsolutePath();
        Path real = given.toRealPath();
        MountTable table = MountTable.read();
        MountTable.Entry around = table.around(real);
        if (around == null) {
            return new RulesCheck(null, List.of());
        }
        // A bind mount may show only a part of the volume.
        List<MountTable.Entry> mounts = table.entries().stream()
                .filter(other -> other.device().equals(around.device()) && other.equals(table.at(other.directory())))
                .toList();
        Path root = mounts.stream()
                .filter(other -> other.root().equals("/"))
                .map(MountTable.Entry::directory)
                .findFirst()
                .orElse(null);
        List<Path> mountPoints =
                new ArrayList<>(mounts.stream().map(MountTable.Entry::directory).toList());
        if (real.equals(around.directory())) {
            mountPoints.add(given.normalize());
        }
        return new RulesCheck(root, mountPoints);
    }

    private int preview(Volume volume, Rules rules, ArchiveSettings settings) throws FsException, IOException {
        out().flush();
        RuleBook book =
                RuleBook.of(volume, settings, ArchiveTarget.log(commandLine().getCommandSpec()));
        Set<Long> ids = settings.ids(KnownStore.State.ACTIVE::equals);
        RulesPreview preview = new RulesPreview(volume, book.indexes(), book.rules(), rules, ids);
        return new RulesDryRun(preview, rules, out(), err()).run(progress);
    }

    private static String read(String name) throws FsException {
        try (InputStream in = name.equals("-") ? System.in : Files.newInputStream(NameText.path(name))) {
            // UTF-16 takes two bytes for a character, and CR LF two characters for a newline.
            byte[] bytes = LimitedInput.read(in, name, 2 * StoredRules.MAX_BYTES + 2);
            String text = PastedText.decode(bytes).replace("\r\n", "\n");
            if (NameText.encode(text).length > StoredRules.MAX_BYTES) {
                throw new LimitedInput.TooLongException(name, StoredRules.MAX_BYTES);
            }
            return text;
        } catch (LimitedInput.TooLongException e) {
            throw new FsException(
                    Errno.E2BIG,
                    name + " has more than " + StoredRules.MAX_BYTES / 1024 + " KiB",
                    new Advice("shorten it, for example by matching many directories with one *"));
        } catch (IOException e) {
            throw new FsException(
                    Failures.errno(e), "cannot read " + name + ": " + Failures.text(Failures.errno(e)), e);
        }
    }

    /** Returns the id of the active store with a name, place or id; null if there is none. */
    static @Nullable Long id(String name, ArchiveSettings settings) {
        KnownStore known = settings.findStore(name);
        return known == null || known.state() != KnownStore.State.ACTIVE ? null : known.id();
    }

    private static @Nullable Long uid(String user) {
        Integer id = Accounts.USERS.id(user);
        return id == null ? null : Integer.toUnsignedLong(id);
    }
}
