package org.scoutfs.tape.device;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.scoutfs.tape.device.TapeException.Kind;

/** An assertion about the kind of a failure. */
public final class Failing {
    private Failing() {}

    public static void assertFails(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(TapeException.class, e -> {
            if (e.kind() != kind) {
                throw new AssertionError("expected " + kind + ", not " + e.kind() + ": " + e.getMessage(), e);
            }
        });
    }
}
