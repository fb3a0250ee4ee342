package org.scoutfs.archive.sim;

import java.util.List;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.JobClient;
import org.scoutfs.archive.tape.JobKinds;
import org.scoutfs.archive.tape.JobReport;
import org.scoutfs.archive.tape.JobSite;
import org.scoutfs.archive.tape.Libraries;

/** The commands of {@code scoutfs tape}. The agent runs their jobs; without one, they do. */
final class TapeCommands {
    private TapeCommands() {}

    /** On any host. Its failure is the caller's to judge. */
    static ProcessLife start(World world, VolumeLife life, TapeStore store, String kind, List<String> arguments) {
        return start(world, world.any(life.machines), store, kind, arguments);
    }

    static ProcessLife start(World world, Machine machine, TapeStore store, String kind, List<String> arguments) {
        ProcessLife process = machine.process(ProcessLife.Role.JOB);
        return process.start("tape", () -> {
            world.note(store + " " + kind + " " + arguments);
            List<ArchiveStore> stores = process.openNamed(world.stores, ArchiveSettings.NONE)
                    .toSet(ArchiveSettings.NONE)
                    .requireAll()
                    .all();
            try (Libraries libraries = new Libraries(stores, process.tape(), process.host(), process.log::info)) {
                JobSite site = new JobSite(stores, libraries, process.host(), null, JobKinds.ALL, process.log::info);
                new JobClient(site, stores.get(world.stores.indexOf(store)), new Terminal(process.log))
                        .run(kind, arguments);
            }
        });
    }

    private record Terminal(AgentLog log) implements JobClient.Listener {
        @Override
        public void line(JobReport.Line line) {
            log.info(line.text());
        }

        @Override
        public void progress(String text) {}

        @Override
        public void remark(String text) {
            log.info(text);
        }
    }
}
