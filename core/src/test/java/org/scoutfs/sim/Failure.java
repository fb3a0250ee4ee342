package org.scoutfs.sim;

/** What goes wrong in an {@link Episode}. {@link Breakage} causes it. */
enum Failure {
    /** No other host gets a reset. */
    POWER_LOSS(Effect.DEATH),
    /** The mount's process dies, and its connections are reset. */
    CRASH(Effect.DEATH),
    /** No thread runs, but the kernel accepts connections and bytes. */
    FREEZE(Effect.HALF_BROKEN),
    /** One device or both; everything or only writes and flushes. */
    DEVICES_HANG(Effect.HALF_BROKEN),
    DEVICES_FAIL(Effect.HALF_BROKEN),
    CUT_OFF(Effect.HALF_BROKEN),
    CANNOT_SEND(Effect.HALF_BROKEN),
    CANNOT_RECEIVE(Effect.HALF_BROKEN),
    /** In one direction or both, as the next two. */
    NO_UDP(Effect.HALF_BROKEN),
    NO_TCP(Effect.HALF_BROKEN),
    LARGE_PACKETS_LOST(Effect.HALF_BROKEN),
    FLAPPING_LINK(Effect.HALF_BROKEN),
    /** Only the link between this host and the leader is broken. One of the two may be fenced. */
    APART_FROM_LEADER(Effect.HALF_BROKEN),
    /** A host that holds no other up is cut off. */
    IDLE_CUT_OFF(Effect.HALF_BROKEN),
    /** A member that does not lead receives no UDP. */
    DEAF(Effect.HARMLESS),
    PAUSE(Effect.HARMLESS),
    SLOW_DEVICES(Effect.HARMLESS),
    /** Of the time of day. */
    CLOCK_JUMP(Effect.HARMLESS),
    /** One packet in twenty, between all hosts. */
    PACKET_LOSS(Effect.HARMLESS),
    NETWORK_OUTAGE(Effect.OUTAGE),
    STORAGE_HANGS(Effect.OUTAGE),
    STORAGE_FAILS(Effect.OUTAGE),
    /** As with iSCSI over the same switch. The devices hang or fail. */
    NETWORK_AND_STORAGE_OUTAGE(Effect.OUTAGE),
    /** A new daemon takes the mount over. A host with the kernel module remounts instead. */
    RESTART(Effect.MAINTENANCE),
    /** The host unmounts in order, and mounts again. */
    REMOUNT(Effect.MAINTENANCE);

    enum Effect {
        /** The host has to be fenced. */
        DEATH,
        /** The host may be fenced. */
        HALF_BROKEN,
        /** No host may be fenced, and the leader stays. */
        HARMLESS,
        /** Of all hosts. None may be fenced. */
        OUTAGE,
        /** No host may be fenced, and the leader stays unless it is the target. */
        MAINTENANCE
    }

    final Effect effect;

    Failure(Effect effect) {
        this.effect = effect;
    }

    boolean hitsDevicesOfOneHost() {
        return this == DEVICES_HANG || this == DEVICES_FAIL;
    }

    /** Whether those who watch the host cannot tell it from one without power. The leader is also heard by UDP. */
    boolean hidesHost(boolean ofLeader) {
        return switch (this) {
            case CUT_OFF, CANNOT_SEND, FLAPPING_LINK -> true;
            case CANNOT_RECEIVE, NO_TCP, APART_FROM_LEADER -> !ofLeader;
            default -> false;
        };
    }

    boolean hitsAll() {
        return effect == Effect.OUTAGE || this == PACKET_LOSS;
    }
}
