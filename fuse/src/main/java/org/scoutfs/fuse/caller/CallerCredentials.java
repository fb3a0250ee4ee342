package org.scoutfs.fuse.caller;

import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.ProcessFiles;

/**
 * Who sent a request. Ids come with it; groups and capabilities are read from {@code /proc} when an operation first
 * asks, while the caller sleeps and cannot change them (spec/interfaces/ioctls-through-fuse.md). One object per reader
 * thread, set anew for each request.
 */
public final class CallerCredentials implements Credentials {
    private static final boolean IN_INITIAL_NAMESPACE = ProcessFiles.isInInitialUserNamespace();

    private final ProcessFiles files;

    private int uid;
    private int gid;
    private int pid;
    private int umask;
    private int supplementaryGroup;
    private boolean loaded;
    private int[] groups = new int[0];
    private long effective;

    /** The last thread that was found not to be one of the kernel's NFS server. */
    private int otherThread;

    public CallerCredentials(ProcessFiles files) {
        this.files = files;
    }

    public void set(int newUid, int newGid, int newPid) {
        uid = newUid;
        gid = newGid;
        pid = newPid;
        umask = 0;
        supplementaryGroup = -1;
        loaded = false;
    }

    public void creating(int newUmask, int group) {
        umask = newUmask & 0777;
        supplementaryGroup = group;
    }

    @Override
    public int uid() {
        return uid;
    }

    @Override
    public int gid() {
        return gid;
    }

    @Override
    public boolean inGroup(int wanted) {
        if (wanted == gid || (supplementaryGroup != -1 && wanted == supplementaryGroup)) {
            return true;
        }
        load();
        for (int group : groups) {
            if (group == wanted) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Set<Integer> groups() {
        load();
        return Arrays.stream(groups).boxed().collect(Collectors.toSet());
    }

    /** Root of a container has capabilities there and none here. */
    @Override
    public boolean capable(Capability capability) {
        load();
        return (effective >>> capability.number() & 1) != 0;
    }

    /** For these the kernel looks at the initial user namespace, in which this process may not be. */
    @Override
    public boolean mayReadTrusted() {
        return IN_INITIAL_NAMESPACE && capable(Capability.SYS_ADMIN);
    }

    @Override
    public int umask() {
        return umask;
    }

    @Override
    public boolean alreadyChecked() {
        return true;
    }

    /** As {@link CallerState#locksClosedDescriptor}. */
    public boolean locksClosedDescriptor() {
        return new CallerState(files).locksClosedDescriptor(pid);
    }

    /** Reads {@code /proc}, so it is not for each request. */
    public CallerKind kind() {
        return pid == 0 ? CallerKind.LOCAL : CallerKind.of(files, pid);
    }

    /** Whether the caller is a thread of the kernel's NFS server. A thread that is none costs nothing the next time. */
    public boolean isKernelNfsServer() {
        if (pid == 0 || pid == otherThread) {
            return false;
        }
        try {
            if (files.read(pid, "comm").equals("nfsd\n") && isKernelThread(files.read(pid, "status"))) {
                return true;
            }
        } catch (IOException e) {
            // It has ended.
        }
        otherThread = pid;
        return false;
    }

    /** Such a thread is a child of kthreadd, and has no memory of its own. */
    private static boolean isKernelThread(String status) {
        return status.contains("\nPPid:\t2\n") && !status.contains("\nVmSize:");
    }

    private void load() {
        if (loaded) {
            return;
        }
        loaded = true;
        groups = new int[0];
        effective = 0;
        if (pid == 0) {
            return;
        }

        try {
            String status = files.read(pid, "status");
            parse(status);
            if (uid != 0 && isKernelThread(status)) {
                // It acts for a user, but /proc shows the rights that it has for itself.
                effective = 0;
            }
        } catch (IOException e) {
            // Gone, or in a pid namespace we cannot see: without proof nobody has a capability.
            return;
        }
        if (!files.sharesUserNamespace(pid)) {
            effective = 0;
        }
    }

    private void parse(String status) {
        groups = Arrays.stream(ProcessFiles.field(status, "Groups").split("[ \t]+", -1))
                .mapToInt(word -> word.isEmpty() ? gid : Integer.parseUnsignedInt(word))
                .toArray();
        effective = Long.parseUnsignedLong("0" + ProcessFiles.field(status, "CapEff"), 16);
    }
}
