package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.scoutfs.archive.backend.KeptVersions.Protection;

class ProtectionCheckTest {
    @Test
    void aProtectionThatWasFoundWithoutTheForcedDeletionIsUnknown() {
        ProtectionCheck former = ProtectionCheck.parse("5 protected protected");
        assertThat(former.found()).isEqualTo(Protection.UNKNOWN);
        assertThat(former.hasFallen()).isTrue();
        assertThat(ProtectionCheck.parse("5 protected protected PRIVATE").hasFallen())
                .isFalse();
        assertThat(ProtectionCheck.parse("5 deletable deletable PUBLIC").isPublic())
                .isTrue();
    }
}
