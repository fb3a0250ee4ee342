package org.scoutfs.app.mount;

import java.util.List;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.ledger.Takeover;
import org.scoutfs.libc.ProcessFiles;

/** The real processes of a mount: the kernel keeps their roles, as locks on the ledger's file. */
record DaemonProcesses(LedgerFile file, Ledger ledger) implements Takeover.Processes {
    @Override
    public boolean take(LedgerFile.Role role) {
        boolean taken = file.take(role);
        if (taken && role == LedgerFile.Role.DAEMON) {
            ledger.set(Ledger.Word.PID, ProcessHandle.current().pid());
        }
        return taken;
    }

    @Override
    public long daemon() {
        return ledger.get(Ledger.Word.PID);
    }

    @Override
    public boolean lives(long pid) {
        List<String> stat = ProcessEnd.stat(pid);
        return !stat.isEmpty() && !List.of("Z", "X").contains(stat.get(ProcessFiles.STATE));
    }
}
