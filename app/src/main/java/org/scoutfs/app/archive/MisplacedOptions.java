package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Parsers;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.UnmatchedArgumentException;

/** Stores and settings in the options of an agent. It refuses them, and names the commands that the volume needs. */
final class MisplacedOptions {
    @Option(names = {"-s", "--store"})
    private List<String> stores = List.of();

    @Mixin
    private S3Options buckets = new S3Options();

    @Mixin
    PolicyOptions policy = new PolicyOptions();

    /**
     * Returns the error for the words of a command line that are no options of {@code archive run}.
     *
     * @throws UnmatchedArgumentException if some are neither stores nor settings
     */
    static FsException refusal(CommandLine run, List<String> words, String path) throws FsException, IOException {
        MisplacedOptions options = new MisplacedOptions();
        CommandLine parser = Parsers.of(options).setUnmatchedArgumentsAllowed(true);
        List<String> unknown = parser.parseArgs(words.toArray(String[]::new)).unmatched();
        if (!unknown.isEmpty()) {
            throw new UnmatchedArgumentException(run, unknown);
        }
        String volume = " -p " + ShownText.asArgument(path);
        List<String> commands = new ArrayList<>();
        try (Volume mounted = new MountedVolume(path)) {
            options.addStores(commands, volume, ArchiveSettings.read(mounted));
        }
        CommandSpec policy =
                Objects.requireNonNull(parser.getCommandSpec().mixins().get("policy"));
        StringBuilder values = new StringBuilder();
        for (OptionSpec option : parser.getParseResult().matchedOptions()) {
            if (policy.findOption(option.longestName()) != null) {
                values.append(" " + option.longestName() + " ")
                        .append(ShownText.asArgument(option.stringValues().getLast()));
            }
        }
        Map<Setting, Long> given = PolicyOptions.given(parser);
        if (given.containsKey(Setting.HIGH_WATER) && !given.containsKey(Setting.LOW_WATER)) {
            values.append(" --unset low-water");
        }
        if (options.stores.isEmpty() && !options.buckets.given().isEmpty()) {
            commands.add("# a bucket gets its options from 'scoutfs archive store add'");
        }
        if (!values.isEmpty()) {
            commands.add("scoutfs archive settings" + volume + values);
        }
        commands.forEach(run.getErr()::println);
        boolean any = commands.stream().anyMatch(line -> !line.startsWith("#"));
        return new FsException(
                Errno.EINVAL,
                "the agent takes no stores and settings as options, since the volume keeps them for all agents",
                new Advice((any ? "run the commands above. Then" : "the volume knows these stores, so")
                        + " remove these options, which the service has from SCOUTFS_ARCHIVE_OPTIONS in"
                        + " /etc/scoutfs/archive*.conf"));
    }

    /** Adds a command for each store that the volume does not use in this place. */
    private void addStores(List<String> commands, String volume, ArchiveSettings present) throws IOException {
        ArchiveSettings settings = present;
        for (String store : stores) {
            String place = StoreOptions.place(store, buckets, present);
            // Each unknown store gets an id of its own here, so that the names of the next ones differ.
            settings = settings.findStore(place) == null ? settings.withKnown(commands.size(), place, 0) : settings;
            KnownStore known = Objects.requireNonNull(settings.findStore(place));
            String add = "scoutfs archive store add" + volume + " " + known.name() + " " + ShownText.asArgument(place);
            if (!known.state().isUsable()) {
                commands.add("# only to take back the " + known.state().word() + " store: scoutfs archive store accept"
                        + volume + " " + known.name());
            } else if (present.findStore(place) == null || !known.place().equals(place)) {
                commands.add(add);
            }
        }
    }
}
