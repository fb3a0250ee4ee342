package org.scoutfs.archive.past;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StateRowTest {
    @Test
    void aSearchFindsTheFirstStateWhereItsTestHolds() throws Exception {
        for (int first = 0; first < 20; first++) {
            for (int last = first; last < 40; last++) {
                for (int answer = first; answer <= last + 1; answer++) {
                    int wanted = answer;
                    assertThat(StateRow.firstWhere(first, last, index -> index >= wanted))
                            .isEqualTo(wanted);
                }
            }
        }
    }

    /** A busy directory has a name that ends in each few states, and each open state has cost requests. */
    @Test
    void searchesFromNeighbouringStatesOpenFewOthers() throws Exception {
        Set<Integer> opened = new HashSet<>();

        for (int first = 1000; first < 1200; first++) {
            int wanted = first + 3;
            StateRow.firstWhere(first, 100_000, index -> {
                opened.add(index);
                return index >= wanted;
            });
        }

        assertThat(opened).hasSizeLessThan(230);
    }
}
