package org.scoutfs.app.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import org.scoutfs.app.mount.ClassPath;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.CatalogOnTape;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * The steps of {@code --tape}: the file goes to a simulated library, all else is lost, and the cartridges restore the
 * volume. Each step is a command of the manual, in a process of its own.
 */
final class TapeSteps {
    static final String LIBRARY_VARIABLE = "SCOUTFS_TAPE_FOLDER";

    private final Tour tour;
    private final DemoFiles files;
    private final String volume;

    TapeSteps(Tour tour) {
        this.tour = tour;
        this.files = tour.files;
        this.volume = NameText.of(files.mountPoint());
    }

    void play() throws IOException, FsException, InterruptedException {
        String warm = NameText.of(files.warm());
        String report = volume + "/" + ArchiveSteps.NAME;
        tour.paragraph("A simulated library in a folder takes the place of the store on disk.");
        run("tape", "simulate", NameText.of(files.library()), "--size", "12M");
        run("archive", "store", "lose", "-p", volume, ArchiveSteps.STORE_NAME, "--force");
        DemoFiles.removeTree(files.store());
        run("archive", "store", "add", "-p", volume, "tape", warm, "--tape");
        run("tape", "label", "-p", volume, "--blank", "4");
        run("archive", "run", "-p", volume, "--once");
        run("archive", "state", "--copies", report);

        String last;
        try (ArchiveStore store =
                ArchiveStore.open(files.warm(), tour.host.random().nextLong())) {
            last = CatalogOnTape.lastBarcode(store);
        }
        tour.paragraph("Both devices and the warm place are lost. Only the cartridges are left.");
        tour.stage.unmount();
        DemoFiles.removeTree(files.warm());
        files.wipeDevices();
        String meta = NameText.of(files.meta());
        run("archive", "restore", "--from-tape", "--last", last, "--store", warm, meta, NameText.of(files.data()));
        tour.stage.mount();

        Process agent =
                start(ProcessBuilder.Redirect.appendTo(files.agentLog().toFile()), "archive", "run", "-p", volume);
        try {
            long start = tour.now();
            ArchiveSteps.compareReport(tour);
            tour.say("recall   '%s' came from tape in %.1f s, with every byte", ArchiveSteps.NAME, tour.seconds(start));
        } finally {
            agent.destroy();
            agent.waitFor();
        }
    }

    private void run(String... words) throws IOException, FsException, InterruptedException {
        Process command = start(ProcessBuilder.Redirect.PIPE, words);
        try {
            tour.awaitResult("that command", command.inputReader(UTF_8)::readAllLines)
                    .forEach(line -> tour.say("  %s", line));
            if (command.waitFor() != 0) {
                throw tour.failure("that command has failed");
            }
        } finally {
            command.destroy();
        }
    }

    private Process start(ProcessBuilder.Redirect output, String... words) throws IOException {
        tour.say("$ scoutfs %s%s", String.join(" ", words), output.file() == null ? "" : " &");
        List<String> command = ClassPath.scoutfs("-XX:TieredStopAtLevel=1");
        command.addAll(List.of(words));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output);
        builder.environment().put(LIBRARY_VARIABLE, NameText.of(files.library()));
        return builder.start();
    }
}
