package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.tape.TapeWork;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.tape.cartridge.Limits;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class StoreOptionsTest {
    @Command
    private static final class Options {
        @Mixin
        private StoreOptions stores;
    }

    @Test
    void aDirectoryWithoutAStoreDoesNotHideTheStoreOfThatName() {
        assertThat(Path.of("src")).isDirectory();
        ArchiveSettings settings =
                ArchiveSettings.NONE.with(new KnownStore(2, "src", "/mnt/cold", KnownStore.State.ACTIVE, 0, 0));

        StoreOptions names = CommandLine.populateCommand(new Options(), "-s", "src").stores;

        assertThat(names.places(settings)).containsExactly("/mnt/cold");
    }

    @Test
    void anAgentGoesOnWithoutATapeStoreWhoseSettingsCannotBeRead(@TempDir Path directory) throws Exception {
        AgentFixture fixture = new AgentFixture(directory);
        long fsid = fixture.volume.fsid();
        Path damaged = directory.resolve("damaged");
        Path sound = directory.resolve("sound");
        TapeSettings settings = new TapeSettings("host", "drive-1", Limits.DEFAULT, 60, 64 << 10, Set.of());
        new NewStore(2, fsid, false).create(new DirectoryStorage(damaged, 1), settings);
        new NewStore(4, fsid, false).create(new DirectoryStorage(sound, 1), settings);
        Files.delete(damaged.resolve(TapeSettings.NAME));
        AgentOptions options = new AgentOptions("/mnt", false, false, false, 1, 1, 1, 1, 1, true);
        // The agent shows the stores that it has opened, and gets no further.
        Agent.Opener opener = new Agent.Opener() {
            @Override
            public Volume open(String path) {
                return fixture.volume;
            }

            @Override
            public void check(Volume volume, List<ArchiveStore> targets) throws FsException {
                throw new FsException(
                        Errno.EINTR,
                        "has " + targets.stream().map(ArchiveStore::id).toList());
            }
        };
        try (Host host = Host.system()) {
            ArchiveSettings.change(
                    fixture.volume,
                    host.clock(),
                    none -> none.withKnown(2, damaged.toString(), 0).withKnown(4, sound.toString(), 0));
            StoreOpener.Places places = place -> Storages.openStore(place, new S3Options(), host);
            Agent agent = new Agent(places, options, host, fixture.log, opener, TapeWork.of(TapeAccess.ofHost()));
            assertThatThrownBy(agent::run).hasMessageContaining("has [4]");
        }
        assertThat(fixture.lines.toString()).contains("without the store " + damaged, "store set NAME --tape");
    }
}
