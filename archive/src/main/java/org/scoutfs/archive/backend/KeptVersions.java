package org.scoutfs.archive.backend;

import java.io.IOException;
import java.time.Instant;
import java.util.Locale;

/** The earlier versions that a server may keep of objects that were overwritten or deleted. */
public interface KeptVersions {
    /** What the credentials of this process can do to these versions, the weakest protection first. */
    enum Protection {
        UNKNOWN("it is not known whether the hosts' keys can delete versions"),
        NO_VERSIONS("no versions are kept, so the hosts' keys can destroy all copies"),
        DELETABLE("the hosts' keys can delete versions, and so destroy all copies"),
        RETAINED("the hosts' keys can delete each version whose retention has ended"),
        PROTECTED("the hosts' keys cannot delete versions by their ids, in a batch, or by MinIO's forced deletion");

        private final String text;

        Protection(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A version of an object, or the marker of a deletion.
     *
     * @param bytes -1 for a marker
     * @param current whether this is what readers get
     */
    record Version(String name, String id, Instant time, long bytes, String checksum, boolean current) {
        public boolean isMarker() {
            return bytes < 0;
        }
    }

    /** Receives the versions of a listing. */
    @FunctionalInterface
    interface Visitor {
        void visit(Version version) throws IOException;
    }

    /** Writes a test object, and tries to delete its versions. */
    Protection probe() throws IOException;

    /** Whether each write and deletion now leaves the earlier version. */
    boolean isEnabled() throws IOException;

    /**
     * Visits all versions of the names with a prefix. Those of one name come together, the newest first; its markers
     * may come anywhere among them.
     */
    void forEach(String prefix, Visitor visitor) throws IOException;

    /** Removes the marker of a deletion. */
    void removeMarker(Version marker) throws IOException;

    /**
     * Copies a version within the server, so that readers get it again, and checks the copy.
     *
     * @return false if it is cold; its restore is then ordered
     */
    boolean makeCurrent(Version version) throws IOException;
}
