package org.scoutfs.archive.tape;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.library.Library;

/**
 * The settings of a tape store that a user gave on the command line. A component is null if the user left it out.
 *
 * @param device a changer or drive of this host
 */
public record Attachment(
        @Nullable String device,
        @Nullable Long batchBytes,
        @Nullable Long waitSeconds) {
    /** Finds the library, and returns the settings for a new store. */
    public TapeSettings settings(TapeAccess access) throws IOException {
        return applyTo(new TapeSettings(access.hostName().get(), find(access)));
    }

    /**
     * Finds the library and returns the settings for a new store, but fails if another host has reserved the library's
     * drives.
     */
    public TapeSettings settings(TapeAccess access, Host host) throws IOException {
        TapeSettings settings = settings(access);
        Library.claim(access.bus().get(), settings.library(), host, false);
        return settings;
    }

    /** Ends the reservations that another host has of the drives of a library, and returns the library's id. */
    public String takeOver(TapeAccess access, Host host) throws IOException {
        String id = find(access);
        Library.claim(access.bus().get(), id, host, true);
        return id;
    }

    /**
     * Rewrites the settings of a store, and keeps the values that the user did not give. If only the batch size or
     * waiting time changes, host and library stay as they are and no device is opened, because an agent may have the
     * devices open.
     *
     * @return the lines to show to the user
     */
    public List<String> attach(ArchiveStore store, TapeAccess access, Host host) throws IOException {
        TapeSettings before = settingsIfReadable(store);
        TapeSettings after;
        if (before == null) {
            after = applyTo(new TapeSettings(access.hostName().get(), takeOver(access, host)));
        } else if (device == null && (batchBytes != null || waitSeconds != null)) {
            after = applyTo(before);
        } else {
            after = applyTo(before.at(access.hostName().get(), takeOver(access, host)));
        }
        List<String> lines = new ArrayList<>(List.of(store.location() + " " + text(after)));
        if (!after.equals(before)) {
            after.write(store.storage());
            lines.add(
                    before != null && before.host().equalsIgnoreCase(after.host())
                            ? "an agent that runs on " + after.host() + " keeps the former settings: restart it"
                            : "agents that run keep the former settings: restart them on all hosts");
        }
        return lines;
    }

    /** Describes the settings as the rest of a sentence that begins with the name of a store. */
    public static String text(TapeSettings settings) {
        return "uses %s on %s, and writes when %s wait or after %s"
                .formatted(
                        ShownText.of(settings.library()),
                        ShownText.of(settings.host()),
                        ByteSizes.humanSpaced(settings.limits().batchBytes()),
                        Amounts.longDuration(settings.waitSeconds()));
    }

    /** Returns the settings of a store, or null if they are missing or damaged. */
    private static @Nullable TapeSettings settingsIfReadable(ArchiveStore store) throws IOException {
        try {
            return TapeStores.data(store).settings();
        } catch (IOException e) {
            if (e.getCause() instanceof NoSuchFileException || e.getCause() instanceof IllegalArgumentException) {
                store.check(Need.READ);
                return null;
            }
            throw e;
        }
    }

    private String find(TapeAccess access) throws IOException {
        try {
            return Library.find(access.bus().get(), device);
        } catch (IOException e) {
            throw e.getCause() instanceof FsException cause && cause.errno() == Errno.EBUSY
                    ? new IOException(
                            Reason.of(e) + ". If the archive agent of this volume has the devices, stop it first", e)
                    : e;
        }
    }

    private TapeSettings applyTo(TapeSettings settings) {
        return settings.withBatches(
                Objects.requireNonNullElse(batchBytes, settings.limits().batchBytes()),
                Objects.requireNonNullElse(waitSeconds, settings.waitSeconds()));
    }
}
