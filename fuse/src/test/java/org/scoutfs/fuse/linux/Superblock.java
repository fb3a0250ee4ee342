package org.scoutfs.fuse.linux;

/** One mount: the parts of the model, through which they reach each other. */
final class Superblock {
    final LinuxVersion version;
    final Scheduler scheduler;
    final Journal journal = new Journal();
    final Features features;
    final Connection connection;

    /** s_vfs_rename_mutex */
    final KernelLock renameMutex;

    final Inodes inodes;
    final Dentries dentries;
    final Attributes attributes = new Attributes(this);
    final AttributeChanges attributeChanges = new AttributeChanges(this);
    final Lookups lookups = new Lookups(this);
    final NewNames newNames = new NewNames(this);
    final Removals removals = new Removals(this);
    final Opens opens = new Opens(this);
    final Reads reads = new Reads(this);
    final Writes writes = new Writes(this);
    final Listings listings = new Listings(this);
    final Housekeeping housekeeping = new Housekeeping(this);

    /** The sysctl {@code fs.protected_hardlinks}, which distributions switch on. */
    boolean protectsHardLinks = true;

    /** For the comparison on such a machine: 6.18 with what Linux 7.3 was seen to do otherwise. */
    boolean isLinux73;

    /** Linux 7.3 and 6.18.44 never keep the ACL of the mount's root. */
    boolean keepsAclOfRoot = true;

    /** Files and directories that a descriptor or a mapping keeps open. */
    int openFiles;

    Superblock(LinuxVersion version, Scheduler scheduler) {
        this.version = version;
        this.scheduler = scheduler;
        features = new Features(version);
        connection = new Connection(scheduler, features, journal);
        renameMutex = new KernelLock(scheduler, () -> "the rename mutex");
        inodes = new Inodes(this);
        dentries = new Dentries(this, inodes.root());
    }
}
