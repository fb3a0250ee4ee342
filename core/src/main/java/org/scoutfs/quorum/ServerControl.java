package org.scoutfs.quorum;

/**
 * The server of this mount, as the agent sees it (spec/cluster/server-life.md#the-life-of-a-server). Called by the
 * agent's thread, which heartbeats on: nothing here may wait.
 */
public interface ServerControl {
    /** DOWN → STARTING → UP → STOPPING → DOWN, also STARTING → STOPPING. */
    enum State {
        DOWN,
        STARTING,
        /** All earlier leaders are fenced, and clients are accepted. */
        UP,
        STOPPING
    }

    /**
     * Begins to start the server for a term; called only while it is DOWN. On return the state is STARTING or later; a
     * start that fails ends in DOWN.
     */
    void start(long term);

    /** Begins to stop the server, if it is STARTING or UP. */
    void stop();

    State state();

    /** What the mount that the server is a part of does to the other mounts. */
    enum OwnMount {
        HARMLESS,
        /** Others wait for it. */
        HOLDS_UP,
        /** Any other mount would be fenced by now. */
        STUCK
    }

    /** Whether a majority of the members have just answered this server, and reach the metadata device. */
    default boolean hasMajority() {
        return false;
    }

    /** Whether the plain members that answer this server are a majority by themselves. */
    default boolean hasPlainMajority() {
        return false;
    }

    /** Whether all mounts of this server are known not to be those of the kernel module. */
    default boolean isWithoutModule() {
        return false;
    }

    default OwnMount ownMount() {
        return OwnMount.HARMLESS;
    }
}
