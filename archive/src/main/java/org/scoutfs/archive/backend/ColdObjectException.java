package org.scoutfs.archive.backend;

/** An object is in a cold storage class, and must be restored before it can be read. */
public class ColdObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    private final String name;
    private final long sinceSeconds;
    private final long aboutSeconds;

    /**
     * Creates the exception for one object.
     *
     * @param sinceSeconds the Unix time at which a restore was ordered; 0 if none was, or the time is not known
     * @param aboutSeconds the Unix time at which the restore is expected to be done; 0 if that is not known
     */
    public ColdObjectException(String name, long sinceSeconds, long aboutSeconds) {
        this(name, sinceSeconds, aboutSeconds, "");
    }

    /**
     * Creates the exception with advice for the administrator.
     *
     * @param advice is appended to the message
     */
    public ColdObjectException(String name, long sinceSeconds, long aboutSeconds, String advice) {
        super("object " + name + " is in cold storage" + advice);
        this.name = name;
        this.sinceSeconds = sinceSeconds;
        this.aboutSeconds = aboutSeconds;
    }

    public String name() {
        return name;
    }

    /** Returns a phrase that names the medium that has to be loaded; empty if the object is in a bucket. */
    public String medium() {
        return "";
    }

    public long sinceSeconds() {
        return sinceSeconds;
    }

    public long aboutSeconds() {
        return aboutSeconds;
    }
}
