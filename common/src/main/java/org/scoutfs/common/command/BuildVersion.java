package org.scoutfs.common.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Which program runs here: the project's version, with the commit that it was built from and that commit's day. */
public final class BuildVersion {
    private BuildVersion() {}

    /** As in {@code 1.2.0 (1a2b3c4d of 2026-01-31)}; without the commit if it was built outside of a git clone. */
    public static String text() {
        String version = Objects.requireNonNullElse(
                BuildVersion.class.getPackage().getImplementationVersion(), "(not packaged)");
        String commit = commit();
        return commit.isEmpty() ? version : version + " (" + commit + ")";
    }

    /** The build writes it beside this class. */
    private static String commit() {
        try (InputStream file = BuildVersion.class.getResourceAsStream("commit")) {
            return file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
