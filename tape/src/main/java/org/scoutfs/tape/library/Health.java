package org.scoutfs.tape.library;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.scoutfs.tape.device.TapeAlert;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;

/** What failures mean for drives and cartridges. A bay is its caller's claim. */
final class Health {
    /** How often a step is tried that meets resets or gets no answer. */
    static final int ATTEMPTS = 4;

    private static final int MAX_STRIKES = 3;
    private static final long REST_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long REOPEN_NANOS = Duration.ofSeconds(30).toNanos();

    private final Bays bays;

    Health(Bays bays) {
        this.bays = bays;
    }

    /** A reset, or a lost answer. */
    static boolean isTransient(TapeException e) {
        return e.kind() == Kind.POSITION_LOST || needsReopening(e);
    }

    static boolean needsReopening(IOException why) {
        return why instanceof TapeException e && (e.kind() == Kind.TRANSPORT || e.kind() == Kind.BAD_ANSWER);
    }

    /** Changers say so as an illegal request. */
    static boolean isWrongMedium(TapeException e) {
        return e.kind() == Kind.WRONG_MEDIUM
                || e.sense().filter(sense -> sense.asc() == 0x30).isPresent();
    }

    /** Returns whether it counts against the drive's hardware. */
    boolean failed(Bay bay, String barcode, TapeException e) {
        boolean hardware = !isWrongMedium(e)
                && switch (e.kind()) {
                    case FAILED, NOT_READY, TRANSPORT, BAD_ANSWER, BUSY -> true;
                    default -> false;
                };
        bays.change(() -> {
            if (isWrongMedium(e)) {
                bay.refused.add(barcode);
            } else if (hardware || e.kind() == Kind.MEDIUM_ERROR || e.kind() == Kind.POSITION_LOST) {
                bay.errors++;
            }
            if (e.kind() == Kind.MEDIUM_ERROR || e.kind() == Kind.FAILED) {
                bay.avoided.add(barcode);
                if (bays.all.stream().allMatch(other -> other.avoided.contains(barcode))) {
                    // All have had their turn: the next round begins.
                    bays.all.forEach(other -> other.avoided.remove(barcode));
                    bay.avoided.add(barcode);
                }
            }
        });
        return hardware;
    }

    /** The bay need not be claimed. */
    void strike(Bay bay, IOException why) {
        bays.change(() -> {
            if (++bay.strikes >= MAX_STRIKES) {
                takeOut(bay, "failed " + bay.strikes + " times in a row; last: " + why.getMessage(), REST_NANOS);
            }
        });
    }

    /** Opens it if it is closed. One that cannot be opened is out of service. */
    boolean isReachable(Bay bay) {
        try {
            bay.drive();
            return true;
        } catch (IOException e) {
            bays.change(() -> takeOut(bay, String.valueOf(e.getMessage()), REOPEN_NANOS));
            return false;
        }
    }

    void stuckInDrive(Bay bay, IOException why) {
        boolean unreachable = bay.device().isClosed();
        bays.change(() -> {
            bay.errors++;
            takeOut(bay, "cannot be emptied: " + why.getMessage(), unreachable ? REOPEN_NANOS : REST_NANOS);
            if (!bay.barcode.isEmpty()) {
                stick(bay.barcode, "it does not come out of " + bay + ": " + why.getMessage());
            }
        });
    }

    void stuckInSlot(String barcode, IOException why) {
        bays.change(() -> stick(barcode, String.valueOf(why.getMessage())));
    }

    void recovered(Bay bay) {
        bays.change(() -> {
            bay.problem = "";
            bays.stock.unstick(bay.barcode);
            bays.log(bay + " is in service again");
        });
    }

    void readAlerts(Bay bay) {
        Optional<List<TapeAlert>> read;
        try {
            read = bay.drive().alerts();
        } catch (IOException e) {
            if (needsReopening(e)) {
                bay.device().close();
            }
            return;
        }
        read.ifPresent(alerts -> bays.change(() -> {
            // A drive that needs cleaning is expected to say so anew for each cartridge.
            if (bay.changed && bay.mounted && alerts.stream().noneMatch(Alerts::asksForCleaning)) {
                bay.alerts.cleaned();
            }
            bay.changed = false;
            String with = bay.barcode.isEmpty() ? "" : " with cartridge " + bay.barcode;
            bay.alerts.add(alerts, bays.clock.nanoTime(), alert -> bays.log(bay + with + ": TapeAlert " + alert));
        }));
    }

    private void stick(String barcode, String why) {
        if (!bays.closed && !bays.stock.stuck().contains(barcode)) {
            bays.log("cartridge " + barcode + " is stuck: " + why);
        }
        bays.stock.stick(barcode, why, bays.clock.nanoTime() + REST_NANOS);
    }

    private void takeOut(Bay bay, String why, long nanos) {
        if (bay.problem.isEmpty() && !bays.closed) {
            bays.log(bay + " is out of service: " + why);
        }
        bay.problem = why;
        bay.retryNanos = bays.clock.nanoTime() + nanos;
    }
}
