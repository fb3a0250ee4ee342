package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;

/**
 * The owner and group that this process gives to a file from the agent.
 *
 * @param mapped whether it runs in a user namespace, where the volume's numbers mean other users or none
 */
record OwnIds(int uid, int gid, boolean mapped) {
    static OwnIds ofProcess() {
        try {
            Path self = Path.of("/proc/self");
            Path map = self.resolve("uid_map");
            return new OwnIds(
                    (Integer) Files.getAttribute(self, "unix:uid"),
                    (Integer) Files.getAttribute(self, "unix:gid"),
                    Files.exists(map) && !Files.readString(map).matches("\\s*0\\s+0\\s+4294967295\\s*"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read /proc/self", e);
        }
    }

    int uid(InodeItem file) {
        return file.uid() == EarlierFile.ANY_ID ? uid : file.uid();
    }

    /** {@link EarlierFile#ANY_ID} leaves a new file the group that it has. */
    int gid(InodeItem file) {
        return mapped || file.gid() == EarlierFile.ANY_ID && uid == 0 ? gid : file.gid();
    }

    int mode(InodeItem file) {
        return mapped ? file.mode() & ~Modes.S_ISGID : file.mode();
    }
}
