package org.scoutfs.app.bulk;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.fuse.mount.MountUsers;
import org.scoutfs.libc.NameText;

/**
 * The agents of this host, {@code scoutfs archive run}, found among the processes. Others that a site may have are not
 * known here.
 */
final class ArchiveAgents {
    /** In the words of a command line, each after a NUL. */
    private static final Pattern PATH = Pattern.compile("\0(?:-p\0?|--path[=\0])([^\0]+)");

    private ArchiveAgents() {}

    /**
     * Whether one works on a mount, as far as this user may see it: who else has files open is for root to know, the
     * command line is for all.
     */
    static boolean isServed(DeviceNumber mount) {
        List<ProcessHandle> agents = ProcessHandle.allProcesses()
                .filter(process -> isAgent(ProcessText.commandLine(process.pid())))
                .toList();
        return agents.stream().anyMatch(agent -> isOn(path(ProcessText.commandLine(agent.pid())), mount))
                || !agents.isEmpty()
                        && MountUsers.of(mount).stream()
                                .anyMatch(user -> agents.stream().anyMatch(agent -> agent.pid() == user.pid()));
    }

    static boolean isAgent(List<String> words) {
        List<String> command = LocalMounts.command(words);
        return command.size() > 1 && command.subList(0, 2).equals(List.of("archive", "run"));
    }

    /** What an agent's command line names as its mount; null if it has that from elsewhere. */
    static @Nullable String path(List<String> words) {
        Matcher named = PATH.matcher("\0" + String.join("\0", LocalMounts.command(words)));
        return named.find() ? named.group(1) : null;
    }

    private static boolean isOn(@Nullable String path, DeviceNumber mount) {
        try {
            // relative ones are for the process to know
            return path != null
                    && path.startsWith("/")
                    && mount.equals(MountPoints.of(LocalMounts.real(NameText.path(path)))
                            .number());
        } catch (IOException e) {
            return false;
        }
    }
}
