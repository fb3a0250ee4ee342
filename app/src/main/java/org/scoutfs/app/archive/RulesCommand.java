package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.BadRulesException;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.cli.command.Advice;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.cli.value.PastedText;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code scoutfs archive rules}. */
@Command(
        name = "rules",
        description = {
            "Show or set the rules by which files are archived and released.",
            "They are kept in the volume, so the agents of all hosts follow them within seconds. A file that has an"
                    + " error is refused, and the old rules stay."
        },
        footer = {
            "",
            "The file is TOML. The first [[rule]] that fits a file holds; what it leaves out comes from the options of"
                    + " the agent. An empty file removes all rules.",
            "",
            "  name = \"scratch\"           for 'scoutfs archive explain'",
            "  path = \"/projects/*/tmp\"   from the root of the volume, with all below",
            "  files = [\"*.o\", \"core\"]    names of files",
            "  min_size, max_size         such as \"10M\"",
            "  owner, project             one, or a list",
            "  stores = [\"/mnt/cold\"]     only these get a copy; name them with --store",
            "  settle = \"1h\"              as the agent's --settle, also for small files",
            "  release_after = \"7d\"       or \"never\": then only for space or on request",
            "  archive = false            no copy, and no release",
            "  release = false            never released",
            "  stub, stub_end             so many bytes stay online at each end",
            "",
            "A section [pins] has the size that each user may pin (100G), and the longest time (90d).",
            "",
            "Examples:",
            "  scoutfs archive rules -p /mnt/volume > rules.toml",
            "  scoutfs archive rules -p /mnt/volume --set rules.toml"
        })
final class RulesCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--set",
            paramLabel = "FILE",
            description = "Replace all rules with those in this file; - is standard input.")
    private @Nullable String file;

    @Option(
            names = {"-n", "--dry-run"},
            description = "With --set, only check the file.")
    private boolean dryRun;

    @Override
    public Integer call() throws FsException {
        if (dryRun && file == null) {
            throw new ParameterException(commandLine(), "--dry-run needs --set");
        }
        try (Host host = Host.system()) {
            List<ArchiveStore> stores = target.stores().isEmpty() ? List.of() : target.stores(host);
            try (Volume volume = target.volume(stores)) {
                requireRules(volume);
                if (file == null) {
                    show(StoredRules.read(volume));
                } else {
                    set(volume, file, stores, host);
                }
            }
        }
        return 0;
    }

    /** Without the right the attribute would seem to be missing. */
    private static void requireRules(Volume volume) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        if (indexes == null) {
            throw new FsException(Errno.EOPNOTSUPP, "rules need format version 2: change-format-version");
        }
        try {
            indexes.totals(0, 0, 0, 1);
        } catch (FsException e) {
            if (e.errno() != Errno.EPERM) {
                throw e;
            }
            throw new FsException(
                    Errno.EPERM,
                    "only root can read and set rules",
                    new Advice("'scoutfs archive explain FILE' shows the rule of a file"));
        }
    }

    private void show(@Nullable String rules) {
        String text = rules == null ? "" : StoredRules.text(rules);
        if (text.isBlank()) {
            err().println("rules: the volume has none; the options of the agent hold for all files");
        }
        out().print(text);
        out().flush();
    }

    private void set(Volume volume, String name, List<ArchiveStore> stores, Host host) throws FsException {
        try {
            String text = read(name);
            String value = StoredRules.encode(
                    text,
                    new StoredRules.Names(RulesCommand::uid, store -> id(store, stores)),
                    host.random().nextLong());
            Rules rules = StoredRules.decode(value);
            if (!dryRun) {
                StoredRules.write(volume, value);
            }
            out().println(Counted.of(rules.all().size(), "rule") + (dryRun ? " would be set" : " set"));
        } catch (BadRulesException e) {
            throw new FsException(
                    Errno.EINVAL,
                    name + ", " + e.getMessage(),
                    new Advice("the old rules stay; 'scoutfs archive rules --help' lists the keys"));
        }
    }

    private static String read(String name) throws FsException {
        try (InputStream in = name.equals("-") ? System.in : Files.newInputStream(NameText.path(name))) {
            byte[] bytes = in.readNBytes(2 * StoredRules.MAX_BYTES + 3);
            String text = PastedText.decode(bytes).replace("\r\n", "\n");
            if (bytes.length > 2 * StoredRules.MAX_BYTES + 2 || NameText.encode(text).length > StoredRules.MAX_BYTES) {
                throw new FsException(
                        Errno.E2BIG,
                        name + " has more than " + StoredRules.MAX_BYTES / 1024 + " KiB",
                        new Advice("name many directories with one *"));
            }
            return text;
        } catch (IOException e) {
            throw new FsException(
                    Failures.errno(e), "cannot read " + name + ": " + Failures.text(Failures.errno(e)), e);
        }
    }

    /** By its place, or by the id that {@code archive status} shows. */
    static @Nullable Long id(String name, List<ArchiveStore> stores) {
        for (ArchiveStore store : stores) {
            String place = store.location().replaceAll("\\?.*|/+$", "");
            if (name.replaceAll("\\?.*|/+$", "").equals(place)
                    || name.equalsIgnoreCase(HexFormat.of().toHexDigits(store.id()))) {
                return store.id();
            }
        }
        return null;
    }

    private static @Nullable Long uid(String user) {
        Integer id = Accounts.USERS.id(user);
        return id == null ? null : Integer.toUnsignedLong(id);
    }
}
