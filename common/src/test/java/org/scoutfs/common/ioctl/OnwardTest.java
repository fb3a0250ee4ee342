package org.scoutfs.common.ioctl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.common.ioctl.Onward.place;

import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;

/** A list that does not go on ends with an error. */
class OnwardTest {
    @Test
    void laterPlacesAreUnsignedNumbersTheFirstCountsMost() throws FsException {
        Onward.requireFrom(place(1, 2), place(1, 2));
        Onward.requireFrom(place(1, 2), place(2, 0));
        Onward.requireBehind(place(1, 2), place(1, 3));
        Onward.requireBehind(place(1, 2), place(-1, 0));
    }

    @Test
    void earlierPlacesAreRefused() {
        assertThatThrownBy(() -> Onward.requireFrom(place(1, 2), place(1, 1))).isInstanceOf(FsException.class);
        assertThatThrownBy(() -> Onward.requireFrom(place(-1), place(1))).isInstanceOf(FsException.class);
        assertThatThrownBy(() -> Onward.requireBehind(place(1, 2), place(1, 2))).isInstanceOf(FsException.class);
    }
}
