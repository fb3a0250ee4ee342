package org.scoutfs.app.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;

/**
 * One mount of a volume on any host, or a quorum slot that nobody has mounted.
 *
 * @param rid of the mount; empty if there is none
 * @param address IP address of its host; empty if it is not known
 * @param slot -1 if it has none
 * @param here null if it is on another host
 */
record ClusterMount(
        String rid,
        String address,
        int slot,
        Role role,
        @Nullable MountFacts here) implements Row {
    /** What it does in its cluster. */
    enum Role {
        LEADER("leads"),
        MEMBER("member"),
        CLIENT("client"),
        /** It is on its way up, and cannot be used yet. */
        MOUNTING("is being mounted"),
        /** It was elected, and does not lead before those that led before it are fenced. */
        ELECTED("elected, does not lead yet"),
        /** It led and has died, or hangs, and is not fenced yet. */
        UNFENCED("dead, not fenced yet"),
        /** Its daemon says nothing. */
        SILENT("does not answer"),
        MISSING("not mounted");

        private final String words;

        Role(String words) {
            this.words = words;
        }

        String words() {
            return words;
        }
    }

    /** All of a volume: members first, by slot. Without its state only the mounts of this host are known. */
    static List<ClusterMount> of(@Nullable VolumeState state, List<MountFacts> local) {
        Map<String, MountFacts> here = new LinkedHashMap<>();
        local.forEach(mount -> here.put(mount.ident(), mount));
        List<ClusterMount> found = new ArrayList<>();
        if (state != null) {
            Set<Integer> taken = new HashSet<>();
            state.clients().forEach((rid, client) -> {
                int slot = state.slotOf(rid);
                taken.add(slot);
                // the name of its directory on its own host
                MountFacts mount = here.remove("f.%06x.r.%06x".formatted(state.fsid() >>> 40, rid >>> 40));
                found.add(of("%016x".formatted(rid), client.addr().dotted(), slot, mount, role(state, rid)));
            });
            for (int slot : state.slots().keySet()) {
                if (!taken.contains(slot)) {
                    found.add(new ClusterMount("", state.config().slot(slot).dotted(), slot, Role.MISSING, null));
                }
            }
        }
        // those that no leader knows yet, or that are leaving
        here.values()
                .forEach(mount ->
                        found.add(of(mount.rid(), "", slot(mount), mount, mount.isLeader() ? Role.LEADER : null)));
        found.sort(Comparator.comparing(ClusterMount::slot, Integer::compareUnsigned));
        return found;
    }

    /** What elections have made of it; null if that is nothing. */
    private static @Nullable Role role(VolumeState state, long rid) {
        Set<Long> unfenced = state.unfenced();
        if (unfenced.contains(rid)) {
            return Role.UNFENCED;
        }
        return !state.leads(rid) ? null : unfenced.isEmpty() ? Role.LEADER : Role.ELECTED;
    }

    private static ClusterMount of(
            String rid, String address, int slot, @Nullable MountFacts here, @Nullable Role elected) {
        Role role = elected != null ? elected : slot >= 0 ? Role.MEMBER : Role.CLIENT;
        if (here == null) {
            return new ClusterMount(rid, address, slot, role, null);
        }
        if (!here.isUp()) {
            role = Role.SILENT;
        } else if (here.get("state").equals("mounting")) {
            role = Role.MOUNTING;
        }
        return new ClusterMount(rid, address, slot, role, here);
    }

    private static int slot(MountFacts mount) {
        String slot = mount.quorum("quorum_slot_nr", 1);
        return slot != null && slot.matches("\\d{1,2}") ? Integer.parseInt(slot) : -1;
    }

    /** Returns nothing if it is on another host or does not answer; users' text. */
    String mountPoint() {
        return here == null ? "" : here.mountPoint();
    }

    /** Where it is on this host, as far as that is known. */
    String place() {
        return here != null && mountPoint().isEmpty() ? here.ident() : mountPoint();
    }

    @Override
    public void fields(FieldSink to) {
        to.text("role", role.name().toLowerCase(Locale.ROOT));
        known(to, "rid", rid);
        known(to, "address", address);
        if (slot >= 0) {
            to.unsigned("quorum_slot_nr", slot);
        }
        if (here != null) {
            to.text("ident", here.ident());
            known(to, "mountpoint", mountPoint());
            number(to, "locks_held", here.get("locks_held"), 1);
            number(to, "mounted_ms", here.get("mounted_secs"), 1000);
            number(to, "last_commit_ms", here.get("last_commit_secs"), 1000);
        }
    }

    private static void known(FieldSink to, String name, String value) {
        if (!value.isEmpty()) {
            to.text(name, value);
        }
    }

    private static void number(FieldSink to, String name, String value, int factor) {
        if (!value.isEmpty()) {
            to.unsigned(name, Math.round(Double.parseDouble(value) * factor));
        }
    }
}
