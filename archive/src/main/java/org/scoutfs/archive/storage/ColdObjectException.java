package org.scoutfs.archive.storage;

/** An object is in a class of storage from which it must be restored before it can be read. */
public class ColdObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    private final String name;
    private final long sinceSeconds;
    private final long aboutSeconds;

    /**
     * @param sinceSeconds Unix time at which a restore was ordered; 0 if none was, or that is not known
     * @param aboutSeconds Unix time at which it may be there; 0 if that is not known
     */
    public ColdObjectException(String name, long sinceSeconds, long aboutSeconds) {
        this(name, sinceSeconds, aboutSeconds, "");
    }

    /** @param advice ends the message */
    public ColdObjectException(String name, long sinceSeconds, long aboutSeconds, String advice) {
        super("object " + name + " is in cold storage" + advice);
        this.name = name;
        this.sinceSeconds = sinceSeconds;
        this.aboutSeconds = aboutSeconds;
    }

    public String name() {
        return name;
    }

    public long sinceSeconds() {
        return sinceSeconds;
    }

    public long aboutSeconds() {
        return aboutSeconds;
    }
}
