package org.scoutfs.fuse;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.Scope;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;

/** A successor refuses a connection whose terms it does not serve. */
class InheritableTest {
    private static final long ALL = InitFlag.ATOMIC_O_TRUNC | InitFlag.POSIX_LOCKS;
    private static final String CHECKED = "rw,user_id=0,group_id=0,default_permissions";

    private static void check(long flags, String superOptions, Scope locks) throws FsException {
        Ledger ledger = Ledger.create(LedgerFile.create());
        ledger.set(Ledger.Word.FUSE_FLAGS, flags);
        FuseMount.checkInheritable(
                new MountTable.Entry(2, 1, "0:47", "/", "/mnt", "rw", "fuse.scoutfs", "data", superOptions),
                ledger,
                locks);
    }

    @Test
    void servesMountsForAllAndForRootWithEitherKindOfLocks() {
        assertThatCode(() -> check(ALL, CHECKED + ",allow_other", Scope.CLUSTER))
                .doesNotThrowAnyException();
        assertThatCode(() -> check(InitFlag.ATOMIC_O_TRUNC, CHECKED, Scope.LOCAL))
                .doesNotThrowAnyException();
    }

    @Test
    void refusesAKernelThatSendsNoOpen() {
        assertThatThrownBy(() -> check(0, CHECKED, Scope.LOCAL))
                .hasMessageContaining("without asking")
                .hasMessageEndingWith("unmount and mount again");
    }

    @Test
    void refusesAKernelThatChecksNoPermissions() {
        assertThatThrownBy(() -> check(ALL, "rw,user_id=0,group_id=0", Scope.CLUSTER))
                .hasMessageContaining("checks no permissions");
    }

    @Test
    void refusesAKernelThatKeepsLocksWhichAreToHoldOnAllHosts() {
        assertThatThrownBy(() -> check(InitFlag.ATOMIC_O_TRUNC, CHECKED, Scope.CLUSTER))
                .hasMessageContaining("keeps the file locks");
    }
}
