package org.scoutfs.computed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a million times as many files add to the blocks and messages of an operation. */
class GrowthTest {
    private static ComputedVolume million;
    private static ComputedVolume trillion;

    @BeforeAll
    static void compute() throws IOException {
        System.out.println("seed " + TwoMounts.SEED);
        million = new ComputedVolume(1_000_000);
        trillion = new ComputedVolume(Namespace.MAX_FILES);
    }

    static Stream<Operation> operations() {
        return Operation.ALL.stream().filter(each -> each != Operation.SEARCH && each != Operation.SCATTERED_MERGE);
    }

    /** A log merge counts by its steps. */
    @ParameterizedTest
    @MethodSource("operations")
    @Tag("slow")
    void costsAtMostTwiceAsMuch(Operation operation) throws Exception {
        Cost small = operation.measure(million).cost();
        Cost large = operation.measure(trillion).cost();
        assertThat(blocks(large)).as("%s and %s", small, large).isLessThanOrEqualTo(2 * blocks(small));
        assertThat(large.messages()).isLessThanOrEqualTo(2 * small.messages());
    }

    /** Inode of the directory, entry, inode of the file: two ways down from the root, and one more leaf. */
    @Test
    void aColdLookUpReadsTwoPathsOfFiveLevels() throws Exception {
        assertThat(Operation.LOOK_UP.measure(trillion).cost().read()).isBetween(5L, 10L);
    }

    /** No file has 2^25 leaves, and a step of the bisection reads a leaf and at most two parents. */
    @Test
    void aSearchBisectsEachSearchFile() throws Exception {
        int files = ComputedSearchFile.all(trillion.names).size();
        assertThat(Operation.SEARCH.measure(trillion).cost().read()).isBetween((long) files, files * 25L * 3);
    }

    private static double blocks(Cost cost) {
        return (double) (cost.read() + cost.written()) / Math.max(1, cost.mergeSteps());
    }
}
