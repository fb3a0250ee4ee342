package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.tape.Barcodes;
import org.scoutfs.archive.tape.FromTape;
import org.scoutfs.archive.tape.JobReport;
import org.scoutfs.archive.tape.Rebuild;
import org.scoutfs.archive.tape.RebuildJob;
import org.scoutfs.archive.tape.Scope;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.common.command.EmptyWords;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** The options and the code that {@code tape rebuild} and {@code archive restore --from-tape} share. */
public final class RebuildOptions {
    @Option(
            order = HelpLayout.RARE,
            names = "--id",
            paramLabel = "ID",
            converter = Id.class,
            description = "Rebuild the store with this id. Give one for each --store, in the same order. Default: the"
                    + " stores in the library, in the order of their ids.")
    private List<String> ids = List.of();

    @Option(
            names = "--last",
            paramLabel = "BARCODE",
            split = ",",
            converter = Barcode.class,
            description = "Read only these cartridges (the last ones that each store wrote), and any that may have"
                    + " been written after them. The others are read when their files are needed. Default: read"
                    + " all cartridges.")
    private List<String> last = List.of();

    /** Checks that an argument has the form of a store id. */
    public static final class Id implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (!text.matches("[0-9a-f]{16}")) {
                throw new TypeConversionException("the id of a store has 16 digits 0-9 and a-f");
            }
            return text;
        }
    }

    static final class Barcode implements ITypeConverter<String> {
        @Override
        public String convert(String word) {
            String text = EmptyWords.given(word);
            if (!Barcodes.problem(text).isEmpty()) {
                throw new TypeConversionException(Barcodes.problem(text));
            }
            return text;
        }
    }

    boolean isEmpty() {
        return ids.isEmpty() && last.isEmpty();
    }

    /**
     * Rebuilds the given stores from their cartridges.
     *
     * @param device null for the only library of this host
     * @param again whether to also read the labels and ends of cartridges that are already known
     */
    public void rebuild(CommandLine command, StoreOptions stores, @Nullable String device, boolean again, Host host)
            throws FsException, IOException, InterruptedException {
        if (again && !last.isEmpty()) {
            throw new ParameterException(command, "--all and --last exclude each other");
        }

        Scope scope = new Scope(last, again);
        if (!ids.isEmpty() && ids.size() != stores.names().size()) {
            throw new ParameterException(command, "give one --id for each --store");
        }
        if (stores.names().stream().map(Storages::displayName).distinct().count()
                < stores.names().size()) {
            throw new ParameterException(command, "a place is named twice");
        }
        JobTerminal terminal = new JobTerminal(command);
        List<ObjectStorage> storages = new ArrayList<>();
        try {
            boolean served = ids.isEmpty();
            for (String name : stores.names()) {
                storages.add(stores.storage(name, host));
                served &= FromTape.hasAgent(storages.getLast());
            }
            if (served) {
                for (ArchiveStore store : stores.open(host, ArchiveSettings.NONE, false)
                        .requireAll()
                        .all()) {
                    try (store) {
                        terminal.run(host, store, RebuildJob.KIND, scope.toArguments());
                    }
                }
            } else {
                FromTape.rebuild(storages, ids, scope, device, TapeAccess.ofHost(), host, new Shown(terminal));
            }
        } finally {
            terminal.progress("");
            storages.forEach(ObjectStorage::close);
        }
    }

    /**
     * Prints the output of a rebuild. It never requests a stop: a signal simply ends the process, which is safe because
     * nothing is written to tape.
     */
    private record Shown(JobTerminal terminal) implements Rebuild.Watch {
        @Override
        public void line(String text) {
            terminal.line(new JobReport.Line(text, false));
        }

        @Override
        public void progress(String text) {
            terminal.progress(text);
        }

        @Override
        public boolean isStopped() {
            return false;
        }
    }
}
