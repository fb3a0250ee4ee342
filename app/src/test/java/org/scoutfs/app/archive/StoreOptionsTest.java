package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.tape.cartridges.TapeSettings;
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
    void anAgentGoesOnWithoutATapeStoreWhoseSettingsCannotBeRead(@TempDir Path directory) throws Exception {
        Path damaged = directory.resolve("damaged");
        Path sound = directory.resolve("sound");
        TapeSettings settings = new TapeSettings("host", "drive-1", Limits.DEFAULT, 60, 64 << 10, Set.of());
        new NewStore(2, 1, false).create(new DirectoryStorage(damaged, 1), settings);
        new NewStore(4, 1, false).create(new DirectoryStorage(sound, 1), settings);
        Files.delete(damaged.resolve(TapeSettings.NAME));
        StoreOptions names =
                CommandLine.populateCommand(new Options(), "-s", damaged.toString(), "-s", sound.toString()).stores;

        List<String> problems = new ArrayList<>();
        try (Host host = Host.system()) {
            assertThat(names.openAvailableToAgent(host, problems::add))
                    .extracting(ArchiveStore::id)
                    .containsExactly(4L);
        }
        assertThat(problems).singleElement().asString().contains("without the store " + damaged, "tape attach");
    }
}
