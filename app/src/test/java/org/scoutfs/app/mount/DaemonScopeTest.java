package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DaemonScopeTest {
    @ParameterizedTest
    @CsvSource({
        "/user.slice/user-0.slice/session-1.scope, true, false, true, SYSTEM",
        "/system.slice/cron.service, true, false, true, SYSTEM",
        "/system.slice/a.mount.service, true, false, true, SYSTEM",
        "/system.slice/mnt-archive.mount, true, false, true, MOUNT_UNIT",
        "/system.slice/private.service, true, false, false, OWN_NAMESPACE",
        "/user.slice/user-7.slice/session-1.scope, false, true, true, USER",
        "/user.slice/user-7.slice/user@7.service/app.slice/terminal.scope, false, false, true, USER",
        "/user.slice/user-7.slice/session-1.scope, false, false, true, NOT_LINGERING"
    })
    void daemonMovesOnlyWhereItLivesLonger(
            String path, boolean root, boolean lingers, boolean sharesMounts, DaemonScope.Choice expected) {
        assertThat(DaemonScope.choose("0::" + path + "\n", root, lingers, sharesMounts))
                .isEqualTo(expected);
        assertThat(DaemonScope.choose("2:cpu:/\n1:name=systemd:" + path + "\n0::/\n", root, lingers, sharesMounts))
                .isEqualTo(expected);
    }
}
