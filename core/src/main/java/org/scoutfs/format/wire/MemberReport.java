package org.scoutfs.format.wire;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Le;

/**
 * What a member tells the others of itself, spec/cluster/quorum.md#reports-of-members. On the wire it is a VOTE of term
 * 0, which changes nothing for a member that does not know reports, with this in the field {@code version}:
 *
 * <pre>
 * bit len
 *   0  15  hears
 *  16   1  leads
 *  17   1  wantsElection
 *  18   1  metadataWorks
 *  19   1  dataWorks
 *  20   1  allowsHostCheck
 *  32  32  0x534d5231
 * </pre>
 *
 * @param hears a bit for each slot whose reports it has received lately
 * @param wantsElection it has no leader, and would vote
 * @param allowsHostCheck it leads, and may be replaced as soon as its host is down: no mount has the kernel module
 */
public record MemberReport(
        int hears,
        boolean leads,
        boolean wantsElection,
        boolean metadataWorks,
        boolean dataWorks,
        boolean allowsHostCheck) {
    private static final long MAGIC = 0x534d5231;
    private static final int HEARS = 0x7fff;
    private static final int LEADS = 1 << 16;
    private static final int WANTS_ELECTION = 1 << 17;
    private static final int METADATA_WORKS = 1 << 18;
    private static final int DATA_WORKS = 1 << 19;
    private static final int ALLOWS_HOST_CHECK = 1 << 20;

    /** The report in a datagram that {@link QuorumMessage#decode} accepts; null if it is an ordinary message. */
    public static @Nullable MemberReport decode(byte[] datagram) {
        long word = Le.u64(MemorySegment.ofArray(datagram), QuorumMessage.VERSION);
        if (word >>> Integer.SIZE != MAGIC) {
            return null;
        }
        return new MemberReport(
                (int) word & HEARS,
                (word & LEADS) != 0,
                (word & WANTS_ELECTION) != 0,
                (word & METADATA_WORKS) != 0,
                (word & DATA_WORKS) != 0,
                (word & ALLOWS_HOST_CHECK) != 0);
    }

    public boolean hears(int slot) {
        return (hears & 1 << slot) != 0;
    }

    /** @param from slot of the sender */
    public byte[] toBytes(long fsid, int from) {
        int flags = hears
                | (leads ? LEADS : 0)
                | (wantsElection ? WANTS_ELECTION : 0)
                | (metadataWorks ? METADATA_WORKS : 0)
                | (dataWorks ? DATA_WORKS : 0)
                | (allowsHostCheck ? ALLOWS_HOST_CHECK : 0);
        return new QuorumMessage(fsid, 0, QuorumMessage.Type.VOTE, from).toBytes(MAGIC << Integer.SIZE | flags);
    }
}
