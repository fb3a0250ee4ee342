package org.scoutfs.fuzz;

import java.util.List;

/** Gives arbitrary bytes to a part of the product. Keeps nothing from one input to the next. */
public interface FuzzTarget {
    /** Valid inputs, which the fuzzer changes. */
    List<byte[]> seeds();

    /**
     * Any exception or error is a finding.
     *
     * @return whether the product took all of the input; so it does with seeds
     */
    boolean run(byte[] input) throws Exception;
}
