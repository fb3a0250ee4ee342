package org.scoutfs.app.quota;

import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.vfs.ArchiveQueries.RulePosition;
import org.scoutfs.vfs.ArchiveQueries.Rules;

/** The quota rules of a volume. */
interface RuleStore extends QuotaRules.Source {
    /** @throws FsException EEXIST if it is there */
    void add(QuotaRule rule) throws FsException;

    /** @throws FsException ENOENT if it is not there */
    void delete(QuotaRule rule) throws FsException;

    /** @param mount stays the caller's */
    static RuleStore of(IoctlFile mount) {
        return new RuleStore() {
            @Override
            public Rules rules(RulePosition from, int limit) throws FsException {
                return IoctlErrors.ask("cannot read the quota rules", () -> mount.quotaRules(from, limit));
            }

            @Override
            public void add(QuotaRule rule) throws FsException {
                IoctlErrors.order("cannot add a quota rule", () -> mount.addQuotaRule(rule), _ -> "");
            }

            @Override
            public void delete(QuotaRule rule) throws FsException {
                IoctlErrors.order("cannot delete a quota rule", () -> mount.deleteQuotaRule(rule), _ -> "");
            }
        };
    }
}
