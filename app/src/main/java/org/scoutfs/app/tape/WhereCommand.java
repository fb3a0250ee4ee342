package org.scoutfs.app.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.app.archive.StoresOrVolume;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape where}. */
@Command(
        name = "where",
        description = {
            "List the cartridges that files are on.%n",
            "It shows only the copies of each file's current contents, in the tape stores of its volume.%n"
        },
        footer = {"", "Example:", "  scoutfs tape where /mnt/archive/report.pdf"})
final class WhereCommand extends ListingCommand {
    @Parameters(paramLabel = "FILE", arity = "1..*", description = "A file of a mounted volume.")
    private List<Path> files = List.of();

    @Mixin
    private StoresOrVolume stores = new StoresOrVolume();

    @Override
    protected void list(Output out) throws FsException, IOException {
        String path = NameText.of(files.getFirst());
        try (Host host = Host.system();
                Volume volume = new MountedVolume(path)) {
            stores.assumeVolume(path);
            CopyRows.cartridges(stores.openTapes(host), volume, files, out);
        }
    }
}
