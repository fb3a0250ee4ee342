package org.scoutfs.fuse;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;

/** A successor refuses a connection whose terms it does not serve. */
class InheritableTest {
    private static final long ALL = InitFlag.ATOMIC_O_TRUNC | InitFlag.POSIX_LOCKS;
    private static final String CHECKED = "rw,user_id=0,group_id=0,default_permissions";

    private static void check(long flags, String superOptions) throws FsException {
        Ledger ledger = Ledger.create(LedgerFile.create());
        ledger.set(Ledger.Word.FUSE_FLAGS, flags);
        FuseMount.checkInheritable(
                new MountTable.Entry(2, 1, "0:47", "/", "/mnt", "rw", "fuse.scoutfs", "data", superOptions), ledger);
    }

    @Test
    void servesMountsForAllAndForRootWithEitherKindOfLocks() {
        assertThatCode(() -> check(ALL, CHECKED + ",allow_other")).doesNotThrowAnyException();
        assertThatCode(() -> check(InitFlag.ATOMIC_O_TRUNC, CHECKED)).doesNotThrowAnyException();
    }

    @Test
    void refusesAKernelThatSendsNoOpen() {
        assertThatThrownBy(() -> check(0, CHECKED))
                .hasMessageContaining("without asking")
                .hasMessageEndingWith("unmount and mount again");
    }

    @Test
    void refusesAKernelThatChecksNoPermissions() {
        assertThatThrownBy(() -> check(ALL, "rw,user_id=0,group_id=0")).hasMessageContaining("checks no permissions");
    }
}
