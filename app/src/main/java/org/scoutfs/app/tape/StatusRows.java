package org.scoutfs.app.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.SystemHost;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.device.Changer;
import org.scoutfs.tape.device.DeviceStatus;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Element;
import org.scoutfs.tape.device.Identity;
import org.scoutfs.tape.device.TapeAlert;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.sim.LibraryFolder;

/** What {@code scoutfs tape status} shows: a row for each device, and one for each cartridge of a library. */
final class StatusRows {
    private StatusRows() {}

    static void list(List<Path> named, Output out) throws FsException, IOException {
        ScsiBus bus = LibraryFolder.orDevicesOfHost();
        List<String> names =
                named.isEmpty() ? bus.names() : named.stream().map(NameText::of).toList();
        if (names.isEmpty()) {
            throw new FsException(
                    Errno.ENODEV, "this host has no tape drive or changer; if one is connected, try 'modprobe sg'");
        }
        List<DeviceStatus> devices = new ArrayList<>();
        try (SystemHost host = new SystemHost()) {
            for (String name : names) {
                try (ScsiDevice device = bus.open(name)) {
                    devices.add(DeviceStatus.of(device, host.clock()));
                } catch (IOException e) {
                    devices.add(DeviceStatus.failed(ShownText.of(name), String.valueOf(e.getMessage())));
                }
            }
        }
        show(devices, out);
    }

    /**
     * Shows the rows for the devices.
     *
     * @throws FsException after all rows, if a device has failed
     */
    static void show(List<DeviceStatus> devices, Output out) throws FsException {
        for (DeviceStatus device : devices) {
            if (!pathsOf(device, devices).getFirst().equals(device)) {
                continue;
            }
            out.row(device(device, devices));
            device.elements().stream()
                    .filter(Element::full)
                    .sorted(Comparator.comparing(Element::barcode))
                    .forEach(element -> out.row(cartridge(device, element)));
        }
        long failed = devices.stream()
                .filter(device -> pathsOf(device, devices).getFirst().state() == DeviceStatus.State.FAILED)
                .count();
        if (failed > 0) {
            throw new FsException(Errno.EIO, "no full status of " + failed + " of " + devices.size() + " devices");
        }
    }

    /**
     * Returns all devices with the same serial number as this one, working ones first. A drive with two ports appears
     * as two devices.
     */
    private static List<DeviceStatus> pathsOf(DeviceStatus device, List<DeviceStatus> all) {
        Identity identity = device.identity();
        return identity == null || identity.serial().isEmpty()
                ? List.of(device)
                : all.stream()
                        .filter(other -> identity.equals(other.identity()))
                        .sorted(Comparator.comparing(other -> other.state() == DeviceStatus.State.FAILED))
                        .toList();
    }

    /** The changer that a drive belongs to, and the drive's element in it. */
    private record Bay(String changer, Element element) {}

    private static Optional<Bay> bayOf(Identity drive, List<DeviceStatus> all) {
        return all.stream()
                .flatMap(changer ->
                        Changer.elementOf(drive, changer.elements()).map(bay -> new Bay(changer.name(), bay)).stream())
                .findFirst();
    }

    private static Row device(DeviceStatus device, List<DeviceStatus> all) {
        Identity identity = device.identity();
        Optional<Bay> bay =
                identity == null || identity.type() != Identity.Type.DRIVE ? Optional.empty() : bayOf(identity, all);
        List<String> others =
                pathsOf(device, all).stream().skip(1).map(DeviceStatus::name).toList();
        NamedValues row = NamedValues.shownAs(text(device, bay)
                        + (others.isEmpty() ? "" : "  the same device as " + String.join(", ", others) + "\n"))
                .text("kind", identity == null ? "device" : word(identity.type()))
                .text("device", device.name())
                .text("state", word(device.state()));
        if (identity != null) {
            row.text("vendor", identity.vendor())
                    .text("product", identity.product())
                    .text("revision", identity.revision())
                    .text("serial", identity.serial());
            if (identity.type() == Identity.Type.DRIVE) {
                row.flag("write_protected", device.writeProtected());
            } else {
                row.unsigned("slots", count(device, Element.Type.SLOT))
                        .unsigned("mail_slots", count(device, Element.Type.MAIL_SLOT))
                        .unsigned("drives", count(device, Element.Type.DRIVE));
            }
        }
        if (!others.isEmpty()) {
            row.texts("other_devices", others);
        }
        bay.ifPresent(place -> row.text("changer", place.changer())
                .unsigned("address", place.element().address())
                .text("barcode", place.element().barcode()));
        Drive.Capacity capacity = device.capacity();
        if (capacity != null) {
            row.unsigned("remaining_bytes", capacity.remainingBytes()).unsigned("total_bytes", capacity.totalBytes());
        }
        List<TapeAlert> alerts = device.alerts();
        if (alerts != null) {
            row.rows(
                    "alerts",
                    alerts.stream()
                            .map(alert -> alert(alert.flag(), alert.text()))
                            .toList());
        }
        return device.problem().isEmpty() ? row : row.text("problem", device.problem());
    }

    private static String text(DeviceStatus device, Optional<Bay> bay) {
        Identity identity = device.identity();
        if (identity == null) {
            return device.name() + ": failed\n  " + device.problem() + "\n";
        }
        List<String> lines = new ArrayList<>();
        lines.add("%s: %s %s %s, serial %s: %s"
                .formatted(
                        device.name(),
                        word(identity.type()),
                        identity.vendor(),
                        identity.product(),
                        identity.serial().isEmpty() ? "unknown" : identity.serial(),
                        word(device.state()).replace('_', ' ')));
        if (!device.problem().isEmpty()) {
            lines.add(device.problem());
        }
        bay.ifPresent(place -> lines.add("drive " + place.element().address() + " of " + place.changer()
                + (place.element().full() ? ", has " + barcode(place.element()) : "")));
        if (device.writeProtected()) {
            lines.add("write protected");
        }
        Drive.Capacity capacity = device.capacity();
        if (capacity != null) {
            lines.add(ByteSizes.humanSpaced(capacity.remainingBytes()) + " of "
                    + ByteSizes.humanSpaced(capacity.totalBytes()) + " free");
        }
        List<TapeAlert> alerts = device.alerts();
        if (alerts != null) {
            alerts.forEach(alert -> lines.add("TapeAlert " + alert.flag() + ": " + alert.text()));
        }
        if (!device.elements().isEmpty()) {
            lines.add("drives: " + count(device, Element.Type.DRIVE) + ", slots: " + count(device, Element.Type.SLOT)
                    + ", mail slots: " + count(device, Element.Type.MAIL_SLOT));
        }
        return String.join("\n  ", lines) + "\n";
    }

    private static Row cartridge(DeviceStatus changer, Element element) {
        String place = word(element.type()).replace('_', ' ') + " " + element.address()
                + (element.cleaning() ? ", cleaning" : "") + (element.abnormal() ? ", check the library" : "");
        return NamedValues.shownAs("  %-10s  %s\n".formatted(barcode(element), place))
                .text("kind", "cartridge")
                .text("barcode", element.barcode())
                .text("changer", changer.name())
                .text("place", word(element.type()))
                .unsigned("address", element.address())
                .flag("cleaning", element.cleaning())
                .flag("abnormal", element.abnormal());
    }

    static Row alert(int flag, String text) {
        return NamedValues.shownAs("").unsigned("flag", flag).text("text", text);
    }

    private static String barcode(Element element) {
        return element.barcode().isEmpty() ? "no barcode" : element.barcode();
    }

    private static long count(DeviceStatus changer, Element.Type type) {
        return changer.elements().stream()
                .filter(element -> element.type() == type)
                .count();
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
