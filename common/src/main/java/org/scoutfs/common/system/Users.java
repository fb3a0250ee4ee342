package org.scoutfs.common.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.libc.ShownText;

/** Names of this host's users. Those that only a directory service knows stay numbers: it may not answer. */
public record Users(Map<Integer, String> names) {
    public static Users read() {
        Map<Integer, String> names = new HashMap<>();
        try {
            for (String line : Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(":", -1);
                if (fields.length > 2 && fields[2].matches("\\d{1,10}")) {
                    names.putIfAbsent((int) Long.parseLong(fields[2]), ShownText.of(fields[0]));
                }
            }
        } catch (IOException e) {
            // there are numbers
        }
        return new Users(names);
    }

    /** Returns the user who has logged in, whom the kernel keeps across su and sudo; -1 if there is none. */
    public static long loggedIn() {
        try {
            long uid = Long.parseLong(
                    ProcessFiles.PROC.read(ProcessFiles.SELF, "loginuid").strip());
            return (int) uid == -1 ? -1 : uid;
        } catch (IOException e) {
            return -1;
        }
    }

    public String name(int uid) {
        return names.getOrDefault(uid, Integer.toUnsignedString(uid));
    }
}
