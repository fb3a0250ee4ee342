package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;

/**
 * Where a walk goes on: the directories on the way to the one that is being read, each with its name in the one before
 * and how far it has been read.
 *
 * <p>For each: offset in the listing (8 bytes), length of the name (2 bytes), 1 if something in it failed (2 bytes),
 * name. A first name of no bytes is the directory that the caller has opened.
 */
record WalkPlace(List<Step> steps) {
    static final int HEADER = 12;

    @SuppressWarnings("ArrayRecordComponent") // not compared
    record Step(byte[] name, long offset, boolean flawed) {
        int bytes() {
            return HEADER + name.length;
        }
    }

    /** EINVAL unless each name but an empty first one is a step down. */
    static WalkPlace read(MemorySegment from) throws FsException {
        List<Step> steps = new ArrayList<>();
        for (long at = 0; at < from.byteSize(); ) {
            if (at + HEADER > from.byteSize() || at + HEADER + Le.u16(from, at + 8) > from.byteSize()) {
                throw new FsException(Errno.EINVAL);
            }
            Step step = new Step(
                    Le.bytes(from, at + HEADER, Le.u16(from, at + 8)), Le.u64(from, at), Le.u16(from, at + 10) != 0);
            if (!steps.isEmpty() || step.name.length > 0) {
                CallerNames.checkForm(step.name);
            }
            steps.add(step);
            at += step.bytes();
        }
        return new WalkPlace(steps);
    }

    long bytes() {
        return steps.stream().mapToLong(Step::bytes).sum();
    }

    void write(MemorySegment to, long start) {
        long at = start;
        for (Step step : steps) {
            Le.put64(to, at, step.offset);
            Le.put16(to, at + 8, step.name.length);
            Le.put16(to, at + 10, step.flawed ? 1 : 0);
            Le.putBytes(to, at + HEADER, step.name);
            at += step.bytes();
        }
    }
}
