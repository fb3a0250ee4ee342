package org.scoutfs.tape.library;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.scoutfs.tape.device.Reaction;
import org.scoutfs.tape.device.TapeAlert;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;

/** Decides what failures mean for drives and cartridges. The caller must have claimed any bay that it passes. */
final class Health {
    /** The maximum number of attempts for a step that meets resets or gets no answer. */
    static final int ATTEMPTS = 4;

    private static final int MAX_STRIKES = 3;
    private static final long REST_NANOS = Duration.ofMinutes(10).toNanos();
    private static final long REOPEN_NANOS = Duration.ofSeconds(30).toNanos();

    private final Bays bays;

    Health(Bays bays) {
        this.bays = bays;
    }

    /** Returns whether a failure is a reset or a lost answer, after which a retry may succeed. */
    static boolean isTransient(TapeException e) {
        return e.kind() == Kind.POSITION_LOST || needsReopening(e);
    }

    static boolean needsReopening(IOException why) {
        return why instanceof TapeException e && (e.kind() == Kind.TRANSPORT || e.kind() == Kind.BAD_ANSWER);
    }

    /** Counts a failure, and notes if the cartridge should avoid this drive next time. */
    void failed(Bay bay, String barcode, TapeException e) {
        bays.change(() -> {
            switch (e.kind()) {
                case WRONG_MEDIUM -> bay.refused.add(barcode);
                case RESERVED -> takeOutOfService(bay, String.valueOf(e.getMessage()), REOPEN_NANOS);
                case MEDIUM_ERROR, POSITION_LOST -> bay.errors++;
                default -> bay.errors += e.reaction() == Reaction.DRIVE ? 1 : 0;
            }
            if (e.kind() == Kind.MEDIUM_ERROR || e.kind() == Kind.FAILED) {
                bay.avoided.add(barcode);
                if (bays.all.stream().allMatch(other -> other.avoided.contains(barcode))) {
                    // The cartridge has failed in all drives, so all but this one may be tried again.
                    bays.all.forEach(other -> other.avoided.remove(barcode));
                    bay.avoided.add(barcode);
                }
            }
        });
    }

    /**
     * Returns whether an error in this drive shows that the cartridge is damaged, rather than that the drive is dirty.
     */
    boolean settlesDamage(Bay bay, String barcode, boolean hasRead) {
        return bays.read(() -> {
            List<Bay> before = bays.doubts.getOrDefault(barcode, List.of());
            if (bays.all.stream()
                    .noneMatch(
                            other -> !other.equals(bay) && bays.isUsable(other) && !other.refused.contains(barcode))) {
                // The only drive is to blame if it cannot read a second cartridge either.
                return hasRead || bay.unreadable.isEmpty() || bay.unreadable.equals(barcode);
            }
            return before.size() >= 2 || hasRead && before.stream().anyMatch(other -> !other.equals(bay));
        });
    }

    /**
     * Notes that a mount has ended with an error that may be the drive's fault. The next mount of the cartridge uses
     * another drive.
     */
    void doubt(Bay bay, String barcode) {
        bays.change(() -> {
            List<Bay> before = bays.doubts.computeIfAbsent(barcode, _ -> new ArrayList<>());
            before.add(bay);
            if (before.size() > 2) {
                before.removeFirst();
            }
        });
    }

    /**
     * Forgets the unexplained errors of a cartridge after a mount that showed whether it works. If it has worked,
     * blames the drives that failed with it before.
     */
    void clearDoubts(Bay bay, String barcode, boolean worked) {
        List<Bay> before = bays.read(() -> Objects.requireNonNullElse(bays.doubts.remove(barcode), List.<Bay>of()));
        for (Bay other : worked ? before.stream().distinct().toList() : List.<Bay>of()) {
            if (!other.equals(bay)) {
                countStrike(
                        other,
                        new IOException("it has failed with the cartridge " + barcode + ", which works in " + bay
                                + "; clean it"));
            }
        }
    }

    /**
     * Counts a failure against a drive, and takes the drive out of service after several in a row. The bay need not be
     * claimed.
     */
    void countStrike(Bay bay, IOException why) {
        bays.change(() -> {
            if (++bay.strikes >= MAX_STRIKES) {
                takeOutOfService(
                        bay, "failed " + bay.strikes + " times in a row; last: " + why.getMessage(), REST_NANOS);
            }
        });
    }

    /**
     * Returns whether a drive's device is open, and opens it if necessary. A drive that cannot be opened is taken out
     * of service.
     */
    boolean isReachable(Bay bay) {
        try {
            bay.drive();
            return true;
        } catch (IOException e) {
            bays.change(() -> takeOutOfService(bay, String.valueOf(e.getMessage()), REOPEN_NANOS));
            return false;
        }
    }

    void stuckInDrive(Bay bay, IOException why) {
        boolean unreachable = bay.device().isClosed();
        bays.change(() -> {
            bay.errors++;
            takeOutOfService(bay, "cannot be emptied: " + why.getMessage(), unreachable ? REOPEN_NANOS : REST_NANOS);
            if (!bay.barcode.isEmpty() && !bay.cleaning) {
                String text = "it does not come out of " + bay + ": " + why.getMessage();
                logStuck(bay.barcode, text);
                bays.stock.stickInDrive(bay.barcode, text, bays.clock.nanoTime() + REST_NANOS);
            }
        });
    }

    void doesNotLoad(String barcode, IOException why) {
        String text = "no drive loads it: " + why.getMessage();
        bays.change(() -> {
            logStuck(barcode, text);
            bays.stock.setAside(barcode, text, bays.clock.nanoTime(), REST_NANOS);
        });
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
            // Counts the drive as cleaned if it asks for no cleaning with a new cartridge, because a dirty drive is
            // expected to ask again for each one.
            if (bay.changed && bay.mounted && alerts.stream().noneMatch(Alerts::asksForCleaning)) {
                bay.alerts.cleaned();
            }
            bay.changed = false;
            String with = bay.barcode.isEmpty() ? "" : " with cartridge " + bay.barcode;
            bay.alerts.add(alerts, bays.clock.nanoTime(), alert -> bays.log(bay + with + ": TapeAlert " + alert));
        }));
    }

    private void logStuck(String barcode, String why) {
        if (!bays.closed && !bays.stock.stuck().contains(barcode)) {
            bays.log("cartridge " + barcode + " is stuck: " + why);
        }
    }

    private void takeOutOfService(Bay bay, String why, long nanos) {
        if (bay.problem.isEmpty() && !bays.closed) {
            bays.log(bay + " is out of service: " + why);
        }
        bay.problem = why;
        bay.retryNanos = bays.clock.nanoTime() + nanos;
    }
}
