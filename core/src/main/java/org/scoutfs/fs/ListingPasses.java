package org.scoutfs.fs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The passes over one directory that readers on this mount are in. Safe for all threads; its monitor comes before those
 * of the passes.
 *
 * <p>Some readers open the directory anew for each part of a pass, as an NFS server does. So a pass that was left in
 * the middle is kept for a while, and who begins in the middle goes on in the youngest that may have led there.
 */
final class ListingPasses {
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_KEPT = 8;

    /** One pass with its readers. */
    private static final class Use {
        final ListingPass pass;
        int readers = 1;
        long leftAt;

        Use(ListingPass pass) {
            this.pass = pass;
        }
    }

    /** In the order in which they began. */
    @GuardedBy("this")
    private final List<Use> uses = new ArrayList<>();

    /** A reader begins at the start; {@code next} is the directory's next position. */
    synchronized ListingPass begin(long next, long bytes) {
        ListingPass pass = new ListingPass(next, bytes);
        uses.add(new Use(pass));
        return pass;
    }

    /** A reader begins in the middle. @return the pass that it goes on in, or null */
    synchronized @Nullable ListingPass resume(long position, long now) {
        for (int i = uses.size() - 1; i >= 0; i--) {
            Use use = uses.get(i);
            if (use.pass.reached(position) && (use.readers > 0 || now - use.leftAt < KEPT_NANOS)) {
                use.readers++;
                return use.pass;
            }
        }
        return null;
    }

    synchronized void leave(ListingPass pass, long now) {
        int left = 0;
        for (Use use : uses) {
            if (use.pass == pass) {
                use.readers--;
                use.leftAt = now;
            }
            left += use.readers == 0 ? 1 : 0;
        }
        for (Iterator<Use> all = uses.iterator(); all.hasNext() && left > 0; ) {
            Use use = all.next();
            if (use.readers == 0 && (left > MAX_KEPT || now - use.leftAt >= KEPT_NANOS || use.pass.isFinished())) {
                all.remove();
                left--;
            }
        }
    }

    /** See {@link ListingPass#named}. */
    synchronized void named(long position, long before) {
        for (Use use : uses) {
            use.pass.named(position, before);
        }
    }
}
