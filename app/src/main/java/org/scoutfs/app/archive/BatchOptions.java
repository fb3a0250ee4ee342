package org.scoutfs.app.archive;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.value.ByteSizes;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that decide when a tape store writes a batch to tape. */
final class BatchOptions {
    private static final long MIN_BYTES = 1L << 20;
    private static final long MAX_BYTES = 1L << 40;
    private static final long MAX_SECONDS = TimeUnit.DAYS.toSeconds(7);

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private CommandSpec spec;

    @Option(
            order = HelpLayout.RARE,
            names = "--batch",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            description = "Write to tape when this much data is waiting. A new store has 32G.")
    private @Nullable Long batchBytes;

    @Option(
            order = HelpLayout.RARE,
            names = "--wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "Write to tape when a file has waited this long. A new store has 30m.")
    private @Nullable Long waitSeconds;

    boolean isEmpty() {
        return batchBytes == null && waitSeconds == null;
    }

    /**
     * Checks the options, and returns them as settings of a tape store.
     *
     * @param device the changer or drive; null if the user has named none
     */
    Attachment with(@Nullable String device) {
        if (batchBytes != null && (batchBytes < MIN_BYTES || batchBytes > MAX_BYTES)) {
            throw new ParameterException(spec.commandLine(), "--batch must be from 1M to 1T");
        }
        if (waitSeconds != null && waitSeconds > MAX_SECONDS) {
            throw new ParameterException(spec.commandLine(), "--wait must be at most 7d");
        }
        return new Attachment(device, batchBytes, waitSeconds);
    }
}
