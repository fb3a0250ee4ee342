package org.scoutfs.fuse.linux;

import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** One attempt to follow a path from the root of the mount ({@code struct nameidata}, fs/namei.c). */
final class PathWalk {
    private static final int MAX_LINKS = 40;

    /** The last name of a path, not yet looked up, and its directory. */
    record Last(Dentry parent, String name) {
        boolean isDots() {
            return name.equals(".") || name.equals("..");
        }
    }

    /** @see #again */
    interface Attempt<T> {
        T run(boolean renew) throws FsException;
    }

    /** @see #restarting */
    interface Action<T, R> {
        R on(T found, boolean renew) throws FsException;
    }

    private final Superblock sb;

    /** LOOKUP_REVAL: every name on the way is asked for. */
    private final boolean renew;

    private int links;

    PathWalk(Superblock sb, boolean renew) {
        this.sb = sb;
        this.renew = renew;
    }

    /** filename_lookup, filename_parentat, do_filp_open: after ESTALE one more attempt, which renews every name. */
    static <T> T again(boolean renew, Attempt<T> attempt) throws FsException {
        try {
            return attempt.run(renew);
        } catch (FsException e) {
            if (e.errno() != Errno.ESTALE) {
                throw e;
            }
            return attempt.run(true);
        }
    }

    /** retry_estale: a system call begins anew, once, if its action says ESTALE. A failure of finding is final. */
    static <T, R> R restarting(Superblock sb, Attempt<T> find, Action<T, R> action) throws FsException {
        T found = find.run(false);
        try {
            return action.on(found, false);
        } catch (FsException e) {
            if (e.errno() != Errno.ESTALE) {
                throw e;
            }
            sb.dentries.releaseAll();
            return action.on(find.run(true), true);
        }
    }

    /** filename_lookup */
    static Dentry find(Superblock sb, String path, boolean follow, boolean renew) throws FsException {
        return again(renew, anew -> {
            PathWalk walk = new PathWalk(sb, anew);
            return walk.step(walk.toLast(sb.dentries.root, path), follow);
        });
    }

    /** filename_parentat */
    static Last findParent(Superblock sb, String path, boolean renew) throws FsException {
        return again(renew, anew -> new PathWalk(sb, anew).toLast(sb.dentries.root, path));
    }

    /** link_path_walk: each directory on the way has to let the caller search it, the last one too. */
    Last toLast(Dentry start, String path) throws FsException {
        String[] names = path.split("/");
        Dentry directory = sb.dentries.hold(start);
        for (int i = 0; ; i++) {
            sb.attributes.permit(directory.inode, Attributes.MAY_EXEC);
            Last last = new Last(directory, names[i]);
            if (i == names.length - 1) {
                return last;
            }
            directory = step(last, true);
            if (!directory.inode.isDirectory()) {
                throw new FsException(Errno.ENOTDIR);
            }
        }
    }

    /** walk_component, step_into: returns a positive dentry. */
    Dentry step(Last last, boolean follow) throws FsException {
        if (last.isDots()) {
            return last.name().equals(".") ? last.parent() : sb.dentries.hold(last.parent().parent);
        }
        sb.scheduler.preempt();
        Dentry dentry = sb.lookups.shared(last.parent(), last.name(), renew);
        if (dentry.inode == null) {
            throw new FsException(Errno.ENOENT);
        }
        return follow && dentry.inode.isSymlink() ? step(throughLink(last, dentry.inode), true) : dentry;
    }

    /** pick_link: the last name of the link's target. */
    Last throughLink(Last last, Inode link) throws FsException {
        if (++links > MAX_LINKS) {
            throw new FsException(Errno.ELOOP);
        }
        return toLast(last.parent(), sb.reads.target(link));
    }
}
