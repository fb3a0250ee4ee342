package org.scoutfs.server;

import java.util.List;

/** What {@code MistakesTest} puts in the place of calls of the same names. */
public final class WrongServerCalls {
    private WrongServerCalls() {}

    /** A mount that owes an answer loses its file locks at once. */
    static List<Demand> demands(FileLockServer server) {
        List<Demand> demands = server.demands();
        demands.forEach(demand -> server.remove(demand.rid()));
        return demands;
    }

    static List<Demand> demands(LockServer server) {
        return server.demands();
    }

    static List<Demand> demands(OpenInodeMap map) {
        return map.demands();
    }
}
