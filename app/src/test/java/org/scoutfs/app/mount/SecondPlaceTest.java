package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;

class SecondPlaceTest {
    private static List<String> withoutEffect(String asked, String inEffect) throws FsException {
        return SecondPlace.withoutEffect(MountWords.split(List.of(asked)), inEffect);
    }

    @Test
    void onlyWhatDiffersTakesNoEffect() throws FsException {
        String inEffect = "metadev_path=/dev/null,quorum_slot_nr=0,lock_idle_count=0x40,ro,nosuid";

        assertThat(withoutEffect(
                        "metadev_path=/dev/../dev/null,rw,noatime,acl,lock_idle_count=64,cache=leased", inEffect))
                .isEmpty();
        assertThat(withoutEffect("quorum_slot_nr=1,noacl,meta_cache=1G,metadev_path=/dev/zero", inEffect))
                .containsExactly("quorum_slot_nr=1", "noacl", "meta_cache=1G", "metadev_path=/dev/zero");
    }

    @Test
    void nothingIsSaidOfADaemonThatCannotBeFound() throws FsException {
        assertThat(SecondPlace.withoutEffect(MountWords.split(List.of("quorum_slot_nr=1")), null))
                .isEmpty();
    }
}
