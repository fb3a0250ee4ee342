package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountFlag;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.MountOptions;

/**
 * A volume that this machine has mounted already, at one more directory: the same mount, with the options of its
 * daemon. Only what belongs to a place, such as {@code ro} and {@code nosuid}, is as asked for.
 */
final class SecondPlace {
    private static final String METADEV_PATH = "metadev_path=";

    private SecondPlace() {}

    /** Shows it there, and warns of options without effect. False if nobody has mounted the device. */
    static boolean show(MountWords words, Path data, Path directory, Consumer<String> warn) throws FsException {
        try {
            if (!MountedDevice.showAt(data, directory, words.flags())) {
                return false;
            }
            List<String> without = new ArrayList<>(withoutEffect(words, LocalMounts.optionsOf(data)));
            MountTable.Entry entry = MountTable.read().at(directory.toRealPath());
            for (MountFlag flag : MountFlag.values()) {
                if (flag.isOfFileSystem() && flag.in(words.flags()) && entry != null && !entry.has(flag)) {
                    without.add(flag.word());
                }
            }
            if (!without.isEmpty()) {
                warn.accept("'" + NameText.of(data) + "' is mounted already, and '" + NameText.of(directory)
                        + "' shows the same mount: these options, which it does not have, take no effect: "
                        + String.join(",", without));
            }
            return true;
        } catch (IOException e) {
            throw new FsException(Errno.EBUSY, Reason.of(e), e);
        }
    }

    /**
     * @param inEffect what the daemon was started with; null if it cannot be found, in another container for example
     */
    static List<String> withoutEffect(MountWords words, @Nullable String inEffect) throws FsException {
        if (inEffect == null) {
            return List.of();
        }
        List<String> without = new ArrayList<>();
        MountOptions options =
                MountOptions.parse(MountWords.split(List.of(inEffect)).options());
        for (String word : words.options().split(",", -1)) {
            boolean ofPlace = word.isEmpty() || word.equals("ro") || word.equals("rw");
            if (!ofPlace && !options.holds(word) && !isSameDevice(word, options)) {
                without.add(word);
            }
        }
        return without;
    }

    private static boolean isSameDevice(String word, MountOptions options) {
        String inEffect = options.metadevPath();
        Path asked = NameText.path(word.replaceFirst(METADEV_PATH, ""));
        return word.startsWith(METADEV_PATH)
                && inEffect != null
                && MountedDevice.isSame(asked, NameText.path(inEffect));
    }
}
