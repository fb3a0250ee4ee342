package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.CatalogState;

/** Checks that each line in which verify or retire reports damage has a cause of its own. */
final class DamageReport {
    private static final Pattern OF_COPY = Pattern.compile("inode (\\d+)(?:\\): |\\) as it was|, as the state of)");
    private static final Pattern OF_CONTROL = Pattern.compile("the (catalog|table) is damaged");

    private final World world;
    private final ProcessLife process;
    private final SimulatedStore store;

    /** The states that the store could not have when the command began or ended. */
    private final Set<CatalogState> absent = new HashSet<>();

    /** Is made before the command looks at a store's catalog. */
    DamageReport(World world, ProcessLife process, SimulatedStore store) throws IOException {
        this.world = world;
        this.process = process;
        this.store = store;
        noteAbsentStates();
    }

    private void noteAbsentStates() throws IOException {
        absent.addAll(world.statesOfLostPlaces());
        absent.addAll(store.overdueStates(process));
        for (SimulatedStore other : world.stores) {
            // A store expects all states that another one expects.
            absent.addAll(other.forgottenStates());
            for (CatalogState state :
                    other.hasDamagedSegment() ? other.catalog().allStates() : Set.<CatalogState>of()) {
                if (!store.hasEverHad(state) && other.wasDamaged(state)) {
                    absent.add(state);
                }
            }
        }
    }

    /** @param reported how many copies and states the command has counted as damaged */
    void requireCauses(long reported) throws IOException {
        noteAbsentStates();
        int lines = 0;
        for (String line : process.said().lines().toList()) {
            Matcher copy = OF_COPY.matcher(line);
            boolean isOfCopy = copy.find();
            if (isOfCopy || OF_CONTROL.matcher(line).find()) {
                lines++;
                world.require(
                        world.isDamageIn(line)
                                || process.isFaultIn(line)
                                || (isOfCopy
                                        ? world.hasDamagedCopyOf(Long.parseLong(copy.group(1))) || isOfPrunedState(line)
                                        : namesMissing(line, absent)),
                        "%s reports what is sound in %s: %s",
                        process.role,
                        store,
                        line);
            }
        }
        world.require(
                lines > 0 || reported == 0 || process.isKilled(),
                "%s counts damage, and names none: %s",
                process.role,
                process.said());
    }

    /** Another store gives a pruned state back, without its contents, if no note of the drop is left. */
    private boolean isOfPrunedState(String line) {
        return store.forgottenStates().stream()
                .anyMatch(state -> line.contains("as the state of " + LocalTimes.text(state.unixSeconds())));
    }

    /** Whether a message is about missing states, and the one that it names is among these. */
    static boolean namesMissing(String line, Collection<CatalogState> states) {
        return states.stream()
                .anyMatch(state -> line.contains("has -%08x- in its name, in %s%s"
                        .formatted(state.number(), CatalogState.FOLDER, state.history())));
    }
}
