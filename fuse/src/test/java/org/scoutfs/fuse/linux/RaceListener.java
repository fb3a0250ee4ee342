package org.scoutfs.fuse.linux;

/** Hears of races within the kernel after which programs may see old data, whatever the daemon does. */
public interface RaceListener {
    RaceListener NONE = new RaceListener() {
        @Override
        public void notBelieved(long ino) {}

        @Override
        public void cutLate(long ino) {}

        @Override
        public void revived(SystemCalls.Stat attributes) {}

        @Override
        public void forgotten(long ino) {}
    };

    /** Attributes, or the end of the file that a short READ tells, were dropped: the inode had changed meanwhile. */
    void notBelieved(long ino);

    /** Pages were cut to the size of a reply after a wait, during which the file had got bytes behind it. */
    void cutLate(long ino);

    /** Mostly before 6.13: an inode was changed and evicted, and takes a reply that was asked for before that. */
    void revived(SystemCalls.Stat attributes);

    /** The attributes of an inode were invalidated by the daemon, or evicted. */
    void forgotten(long ino);
}
