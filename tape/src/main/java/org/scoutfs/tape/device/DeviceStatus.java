package org.scoutfs.tape.device;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.scsi.ScsiDevice;

/**
 * The current status of a drive or changer. Asking for it moves nothing, but clears TapeAlert flags and unit
 * attentions.
 *
 * @param problem empty unless the state is {@link State#FAILED}
 * @param alerts null if the device has no TapeAlert, or was not asked
 * @param elements the elements of a changer that is ready; otherwise empty
 */
public record DeviceStatus(
        String name,
        @Nullable Identity identity,
        State state,
        String problem,
        boolean writeProtected,
        Drive.@Nullable Capacity capacity,
        @Nullable List<TapeAlert> alerts,
        List<Element> elements) {
    /** The state of a device. A drive is ready when a cartridge is loaded. */
    public enum State {
        READY,
        EMPTY,
        BECOMING_READY,
        FAILED
    }

    /** Returns the status of a device that could not be queried. */
    public static DeviceStatus failed(String name, String problem) {
        return new DeviceStatus(name, null, State.FAILED, problem, false, null, null, List.of());
    }

    /** Queries the status of a device. Does not wait for a device that is not ready. */
    public static DeviceStatus of(ScsiDevice device, HostClock clock) {
        Drive drive = new Drive(device, clock);
        Identity identity;
        try {
            identity = drive.identity();
        } catch (IOException e) {
            return failed(device.name(), String.valueOf(e.getMessage()));
        }
        return switch (identity.type()) {
            case DRIVE -> new Survey(device.name(), identity).of(drive);
            case CHANGER -> new Survey(device.name(), identity).of(new Changer(device, clock));
            case OTHER -> failed(device.name(), device.name() + " is neither a tape drive nor a changer");
        };
    }

    /**
     * Collects the status of one device. It keeps what was learned before a failure, and reads TapeAlert even after a
     * failure, because the flags may explain it.
     */
    private static final class Survey {
        private interface Step {
            void run() throws IOException;
        }

        private final String name;
        private final Identity identity;
        private State state = State.READY;
        private String problem = "";
        private boolean writeProtected;
        private Drive.@Nullable Capacity capacity;
        private @Nullable List<TapeAlert> alerts;
        private List<Element> elements = List.of();

        Survey(String name, Identity identity) {
            this.name = name;
            this.identity = identity;
        }

        DeviceStatus of(Drive drive) {
            attempt(() -> {
                drive.checkReady();
                writeProtected = drive.isWriteProtected();
                capacity = drive.capacity().orElse(null);
            });
            attempt(() -> alerts = drive.alerts().orElse(null));
            return result();
        }

        DeviceStatus of(Changer changer) {
            attempt(() -> {
                changer.checkReady();
                elements = changer.elements();
            });
            attempt(() -> alerts = changer.alerts().orElse(null));
            return result();
        }

        private void attempt(Step step) {
            try {
                step.run();
            } catch (IOException e) {
                if (state == State.READY) {
                    state = stateAfter(e);
                    problem = state == State.FAILED ? String.valueOf(e.getMessage()) : "";
                }
            }
        }

        private State stateAfter(IOException failure) {
            if (!(failure instanceof TapeException e)) {
                return State.FAILED;
            }
            if (e.kind() == Kind.NO_MEDIUM && identity.type() == Identity.Type.DRIVE) {
                return State.EMPTY;
            }
            return e.reaction() == Reaction.WAIT ? State.BECOMING_READY : State.FAILED;
        }

        private DeviceStatus result() {
            return new DeviceStatus(name, identity, state, problem, writeProtected, capacity, alerts, elements);
        }
    }
}
