package org.scoutfs.fuse.operation;

import static org.scoutfs.fuse.protocol.RequestKind.Anew.BY_DAEMON;
import static org.scoutfs.fuse.protocol.RequestKind.Anew.BY_KERNEL;
import static org.scoutfs.fuse.protocol.RequestKind.Anew.NEVER;
import static org.scoutfs.fuse.protocol.RequestKind.Effect.CHANGES;
import static org.scoutfs.fuse.protocol.RequestKind.Effect.READS;
import static org.scoutfs.fuse.protocol.RequestKind.Mutex.EXCLUSIVE;
import static org.scoutfs.fuse.protocol.RequestKind.Mutex.FREE;
import static org.scoutfs.fuse.protocol.RequestKind.Mutex.SHARED;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.AFTER_STORES;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.FORGETS;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.LISTS;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.NO_CALLER;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.ON_THE_WAY;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.REPORTS_SIZE;
import static org.scoutfs.fuse.protocol.RequestKind.Trait.UNAWAITED;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Latencies;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.transport.Exchange;

/**
 * The table of requests: one row for each opcode, with its handler and all that other code wants to know of it
 * ({@link RequestKind} explains the columns). A new opcode needs its number in {@link Opcode} and a row here.
 */
final class RequestTable {
    /** Executes the current request. */
    @FunctionalInterface
    interface Handler {
        /** @return the length of the reply's body, a negated errno, or {@link Exchange#NO_REPLY} */
        int execute(Exchange x) throws FsException;
    }

    record Row(RequestKind kind, Handler handler, Counter count, Latencies latencies) {}

    /** The kernel sends no more requests of that kind, and does without by means of its own. */
    private static final Handler UNWANTED = x -> -Errno.ENOSYS.number();

    private final Row[] rows = new Row[Opcode.LIMIT + 1];
    private final Counters counters;

    /** @param device MAJ:MIN of this mount, empty if it is not known */
    RequestTable(Session session, Lifecycle lifecycle, String device, Counters counters) {
        this.counters = counters;
        var directIo = new DirectIoCoherence(session);
        var names = new NameOperations(session);
        var attributes = new AttributeOperations(session, directIo);
        var directories = new DirectoryOperations(session);
        var opens = new OpenOperations(session);
        var reads = new ReadOperations(session, directIo);
        var writes = new WriteOperations(session, directIo);
        var ioctls = new IoctlOperations(session, device);
        var connection = new ConnectionOperations(session, lifecycle);

        row(Opcode.LOOKUP, names::lookup, SHARED, READS, BY_KERNEL, ON_THE_WAY);
        row(Opcode.READLINK, names::readlink, FREE, READS, NEVER, ON_THE_WAY);
        row(Opcode.SYMLINK, names::symlink, EXCLUSIVE, CHANGES, BY_KERNEL);
        // bind(2) makes its socket once.
        row(Opcode.MKNOD, names::mknod, EXCLUSIVE, CHANGES, NEVER);
        row(Opcode.MKDIR, names::mkdir, EXCLUSIVE, CHANGES, BY_KERNEL);
        row(Opcode.UNLINK, names::unlink, EXCLUSIVE, CHANGES, BY_KERNEL);
        row(Opcode.RMDIR, names::rmdir, EXCLUSIVE, CHANGES, BY_KERNEL);
        row(Opcode.RENAME, names::rename, EXCLUSIVE, CHANGES, BY_KERNEL);
        row(Opcode.RENAME2, names::rename2, EXCLUSIVE, CHANGES, BY_KERNEL);
        row(Opcode.LINK, names::link, EXCLUSIVE, CHANGES, BY_KERNEL);

        row(Opcode.GETATTR, attributes::getattr, FREE, READS, NEVER, ON_THE_WAY, REPORTS_SIZE);
        row(Opcode.STATX, attributes::statx, FREE, READS, NEVER);
        row(Opcode.SETATTR, attributes::setattr, EXCLUSIVE, CHANGES, BY_DAEMON, AFTER_STORES);
        row(Opcode.GETXATTR, attributes::getxattr, FREE, READS, NEVER, ON_THE_WAY);
        row(Opcode.LISTXATTR, attributes::listxattr, FREE, READS, NEVER);
        row(Opcode.SETXATTR, attributes::setxattr, EXCLUSIVE, CHANGES, NEVER);
        row(Opcode.REMOVEXATTR, attributes::removexattr, EXCLUSIVE, CHANGES, NEVER);
        row(Opcode.STATFS, attributes::statfs, FREE, CHANGES, NEVER, NO_CALLER);
        row(Opcode.FSYNC, attributes::fsync, FREE, CHANGES, NEVER, AFTER_STORES);
        row(Opcode.FSYNCDIR, attributes::fsyncdir, EXCLUSIVE, CHANGES, NEVER);
        row(Opcode.SYNCFS, attributes::syncfs, FREE, CHANGES, NEVER, NO_CALLER);

        row(Opcode.OPENDIR, directories::opendir, FREE, CHANGES, NEVER);
        row(Opcode.READDIR, directories::readdir, SHARED, READS, NEVER, LISTS);
        row(Opcode.READDIRPLUS, directories::readdirplus, SHARED, READS, NEVER, LISTS);
        row(Opcode.RELEASEDIR, directories::releasedir, FREE, CHANGES, NEVER, NO_CALLER, UNAWAITED);

        row(Opcode.OPEN, opens::open, FREE, CHANGES, BY_DAEMON);
        row(Opcode.CREATE, opens::create, EXCLUSIVE, CHANGES, BY_KERNEL);
        row(Opcode.TMPFILE, opens::tmpfile, FREE, CHANGES, NEVER);
        row(Opcode.FLUSH, opens::flush, FREE, CHANGES, NEVER);
        row(Opcode.RELEASE, opens::release, FREE, CHANGES, NEVER, AFTER_STORES, NO_CALLER, UNAWAITED);

        row(Opcode.READ, reads::read, FREE, READS, BY_DAEMON, NO_CALLER, REPORTS_SIZE);
        row(Opcode.LSEEK, reads::lseek, FREE, READS, NEVER, AFTER_STORES);
        row(Opcode.WRITE, writes::write, FREE, CHANGES, BY_DAEMON, NO_CALLER);
        row(Opcode.FALLOCATE, writes::fallocate, FREE, CHANGES, BY_DAEMON, AFTER_STORES);
        row(Opcode.IOCTL, ioctls::ioctl, FREE, CHANGES, NEVER, AFTER_STORES);

        if (session.locks != null) {
            var locks = new LockOperations(session, session.locks, counters);
            // They leave the volume alone, and can be repeated: a restart need not wait for them.
            row(Opcode.GETLK, locks::get, FREE, READS, NEVER);
            row(Opcode.SETLK, locks::set, FREE, READS, NEVER);
            row(Opcode.SETLKW, locks::set, FREE, READS, BY_DAEMON);
        }

        row(Opcode.INIT, x -> -Errno.EIO.number(), FREE, CHANGES, NEVER);
        row(Opcode.FORGET, connection::forget, FREE, CHANGES, NEVER, FORGETS, NO_CALLER, ON_THE_WAY);
        row(Opcode.BATCH_FORGET, connection::batchForget, FREE, CHANGES, NEVER, FORGETS, NO_CALLER, ON_THE_WAY);
        row(Opcode.INTERRUPT, connection::interrupt, FREE, CHANGES, NEVER, NO_CALLER, ON_THE_WAY);
        row(Opcode.NOTIFY_REPLY, connection::notifyReply, FREE, CHANGES, NEVER, NO_CALLER);
        row(Opcode.DESTROY, connection::destroy, FREE, CHANGES, NEVER, NO_CALLER);

        // ACCESS, BMAP, POLL and COPY_FILE_RANGE, on purpose; and what later kernels may bring.
        for (int opcode = 0; opcode <= Opcode.LIMIT; opcode++) {
            if (rows[opcode] == null) {
                row(opcode, UNWANTED, FREE, READS, NEVER);
            }
        }
    }

    private void row(
            int opcode,
            Handler handler,
            RequestKind.Mutex mutex,
            RequestKind.Effect effect,
            RequestKind.Anew anew,
            RequestKind.Trait... traits) {
        String name = opcode == Opcode.LIMIT ? "unknown" : Opcode.name(opcode);
        Set<RequestKind.Trait> set = EnumSet.noneOf(RequestKind.Trait.class);
        set.addAll(List.of(traits));
        RequestKind kind = new RequestKind(opcode, name, mutex, effect, anew, set);
        rows[opcode] = new Row(kind, handler, counters.get("fuse_op_" + name), counters.latencies(name));
    }

    /** All opcodes from {@link Opcode#LIMIT} on share one row. */
    Row of(int opcode) {
        return rows[opcode >= 0 && opcode < Opcode.LIMIT ? opcode : Opcode.LIMIT];
    }
}
