package org.scoutfs.archive.backend;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options that a command has for all its remote places. Each {@link StorageKind} uses those that it understands.
 */
public interface StorageOptions {
    /** Returns the options of the command line, by their names without dashes. */
    Map<String, String> given();

    /** Returns the absolute mount point of the volume whose agent has the credentials; null if it is not known. */
    @Nullable
    String mountPoint();
}
