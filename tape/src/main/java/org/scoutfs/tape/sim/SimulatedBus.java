package org.scoutfs.tape.sim;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.scsi.ScsiDevice;

/** The devices of a simulated library as one process sees them. As with sg, a device has one user at a time. */
public final class SimulatedBus implements ScsiBus {
    private final List<ScsiDevice> devices;
    private final Set<ScsiDevice> unplugged;
    private final Map<ScsiDevice, Handle> users;
    private volatile boolean killed;

    SimulatedBus(List<ScsiDevice> devices, Set<ScsiDevice> unplugged, Map<ScsiDevice, Handle> users) {
        this.devices = devices;
        this.unplugged = unplugged;
        this.users = users;
    }

    /**
     * Simulates the death of the process: none of its commands arrives any more, and the next process can open the
     * devices.
     */
    public void kill() {
        killed = true;
        users.values().removeIf(handle -> handle.bus().equals(this));
    }

    /**
     * Returns whether the process was killed, by {@link #kill} or by {@link SimulatedDrive.Fault#KILL} during one of
     * its commands.
     */
    public boolean isKilled() {
        return killed;
    }

    @Override
    public List<String> names() {
        return devices.stream()
                .filter(device -> !unplugged.contains(device))
                .map(ScsiDevice::name)
                .toList();
    }

    @Override
    public ScsiDevice open(String name) throws IOException {
        ScsiDevice device = devices.stream()
                .filter(other -> other.name().equals(name) && !unplugged.contains(other))
                .findFirst()
                .orElseThrow(() -> new IOException("'" + name + "' does not exist"));
        Handle handle = new Handle(device);
        if (killed || users.putIfAbsent(device, handle) != null) {
            throw new IOException(killed ? "the process is killed" : "'" + name + "' is in use");
        }
        return handle;
    }

    /** An open device. Once the device is unplugged, this handle never works again. */
    final class Handle implements ScsiDevice {
        private final ScsiDevice device;

        Handle(ScsiDevice device) {
            this.device = device;
        }

        SimulatedBus bus() {
            return SimulatedBus.this;
        }

        @Override
        public String name() {
            return device.name();
        }

        @Override
        public int maxTransferBytes() {
            return device.maxTransferBytes();
        }

        @Override
        public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                throws IOException {
            requireConnected();
            Result result;
            try {
                result = device.execute(cdb, direction, data, timeout);
            } catch (SimulatedDrive.Killed e) {
                kill();
                if (device instanceof SimulatedDrive drive) {
                    drive.reconnect();
                }
                throw e;
            }
            requireConnected();
            return result;
        }

        @Override
        public void close() {
            users.remove(device, this);
        }

        private void requireConnected() throws IOException {
            if (!equals(users.get(device))) {
                throw new IOException(killed ? "the process is killed" : "no such device");
            }
        }
    }
}
