package org.scoutfs.common.mounts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.libc.NameText;

/**
 * Some files of a mount's runtime directory, read at one moment.
 *
 * @param contents by name, without the line end that closes them; names within may have line ends of their own
 */
public record MountFiles(Map<String, String> contents) {

    /** Leaves out what is not there: daemons have different files, and a mount may go at any moment. */
    static MountFiles read(Path directory, List<String> names) {
        Map<String, String> contents = new HashMap<>();
        for (String name : names) {
            try {
                String text = NameText.decode(Files.readAllBytes(directory.resolve(name)));
                contents.put(name, text.endsWith("\n") ? text.substring(0, text.length() - 1) : text);
            } catch (IOException e) {
                // not there, or the daemon cannot say
            }
        }
        return new MountFiles(contents);
    }

    public boolean has(String file) {
        return contents.containsKey(file);
    }

    /** Empty if there is none. */
    public String get(String file) {
        return contents.getOrDefault(file, "");
    }

    /** Lines of a name, a blank and a value. */
    public Map<String, String> lines(String file) {
        Map<String, String> values = new HashMap<>();
        for (String line : get(file).split("\n")) {
            int blank = line.indexOf(' ');
            if (blank > 0) {
                values.put(line.substring(0, blank), line.substring(blank + 1));
            }
        }
        return values;
    }

    /** Lines of a name, a blank and a whole number. */
    Map<String, Long> figures(String file) {
        Map<String, Long> figures = new HashMap<>();
        lines(file).forEach((name, value) -> {
            try {
                figures.put(name, Long.parseLong(value));
            } catch (NumberFormatException _) {
                // The line is no figure.
            }
        });
        return figures;
    }
}
