package org.scoutfs.app.archive;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.unmounted.MkfsCommand;
import org.scoutfs.app.unmounted.QuorumSlotText;
import org.scoutfs.app.unmounted.SuperBlockCommands;
import org.scoutfs.app.unmounted.UnfinishedDataDevice;
import org.scoutfs.archive.past.VolumeFromStore;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.command.Parsers;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.mount.NewVolume;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The devices on which {@code archive restore} makes a volume, with their options. */
final class RestoreDevices {
    /** A restore writes each item once and reads hardly any, so larger caches would only fill up. */
    private static final String SMALL_CACHES = "item_cache=32M,meta_cache=32M";

    @Option(
            names = {"-Q", "--quorum-slot"},
            paramLabel = "NR,ADDR,PORT",
            description = "Give the new volume this quorum slot, as for mkfs. Default: the slots of the lost volume.")
    private List<String> slots = List.of();

    @Option(
            order = HelpLayout.RARE,
            names = {"-A", "--allow-small-size"},
            description = "Permit devices of less than 64 GiB.")
    private boolean allowSmall;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private CommandSpec spec;

    @Parameters(
            arity = "1..2",
            paramLabel = "META-DEVICE DATA-DEVICE",
            hideParamSyntax = true,
            description = "Format these two devices, and create the new volume on them.")
    private List<Path> devices = List.of();

    @Option(
            names = {"-f", "--force"},
            description =
                    "Format devices that are not empty; their data is lost. A restore that was interrupted on them"
                            + " goes on instead.")
    private boolean force;

    /**
     * Checks the arguments.
     *
     * @param tapeDevice the value of {@code --from-tape}
     * @return whether that value is the metadata device, as picocli takes it in {@code --from-tape META DATA}
     */
    boolean check(@Nullable String tapeDevice) {
        CommandLine command = spec.commandLine();
        if (!slots.isEmpty()) {
            List<QuorumSlot> _ = QuorumSlotText.parseAll(command, slots);
        }
        if (devices.size() == 2) {
            return false;
        }
        if (tapeDevice == null
                || Collections.indexOfSubList(
                                command.getParseResult().originalArgs(),
                                List.of("--from-tape", tapeDevice, NameText.of(meta())))
                        < 0) {
            throw new ParameterException(command, "name the metadata device and the data device");
        }
        devices = List.of(NameText.path(tapeDevice), meta());
        return true;
    }

    Path meta() {
        return devices.getFirst();
    }

    /** Returns whether an earlier restore was cut off on these devices, and the user lets this one go on there. */
    boolean mayResume() throws FsException {
        return force && UnfinishedDataDevice.isUnfinished(devices.getLast());
    }

    Mount mount(Host host) throws FsException {
        return UnfinishedDataDevice.mount(
                host, meta(), devices.getLast(), MountOptions.parse("quorum_slot_nr=0,exclusive," + SMALL_CACHES));
    }

    /** @param again whether this command has formatted them before */
    void format(SuperBlock former, boolean drill, boolean again) throws FsException {
        List<String> words = new ArrayList<>(List.of("-Q", VolumeFromStore.temporarySlot()));
        if (force || again) {
            words.add("--force");
        }
        // The hosts of an open volume may run the kernel module. No host depends on a drill.
        if (!former.isSecure() && !drill) {
            words.add("--open");
        }
        if (allowSmall) {
            words.add("--allow-small-size");
        }
        words.addAll(List.of("--", NameText.of(meta()), NameText.of(devices.getLast())));
        run(MkfsCommand.unfinished(), words);
    }

    /** The slots are set last. Those that would be refused then are refused here, before anything is written. */
    void requireSafeSlots(SuperBlock former) throws FsException {
        List<String> inherited = VolumeFromStore.slots(former.quorumConfig());
        if (slots.isEmpty() && inherited.size() == 2) {
            throw new FsException(
                    Errno.EINVAL,
                    "the lost volume had the slots " + String.join(" and ", inherited) + ", but " + NewVolume.TWO_SLOTS
                            + "; repeat the command with one slot, such as -Q " + inherited.getFirst()
                            + ", or with three");
        }
    }

    /** Gives the volume its slots, and lets it be mounted. */
    void finish(SuperBlock former) throws FsException {
        List<String> words = new ArrayList<>(List.of("--offline"));
        for (String slot : slots.isEmpty() ? VolumeFromStore.slots(former.quorumConfig()) : slots) {
            words.add("-Q");
            words.add(slot);
        }
        words.addAll(List.of("--", NameText.of(meta())));
        run(new SuperBlockCommands.QuorumConfigChange(), words);
        UnfinishedDataDevice.finish(devices.getLast());
    }

    /** Runs another command as a step of this one. That command prints its own error messages. */
    private void run(Callable<Integer> command, List<String> words) throws FsException {
        CommandLine own = spec.commandLine();
        CommandLine step = Parsers.of(command)
                .setOut(new PrintWriter(Writer.nullWriter()))
                .setErr(own.getErr())
                .setExecutionExceptionHandler(own.getExecutionExceptionHandler())
                .setParameterExceptionHandler(own.getParameterExceptionHandler());
        if (step.execute(words.toArray(String[]::new)) != 0) {
            throw new FsException(Errno.ECANCELED, "the volume was not restored");
        }
    }
}
