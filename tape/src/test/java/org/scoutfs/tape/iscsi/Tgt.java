package org.scoutfs.tape.iscsi;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.scsi.Sense;
import org.scoutfs.testing.Needs;

/** A library of tgt: drives 1 and 2, mail slot 50, slots from 100 on. What tgt gets wrong is corrected here. */
final class Tgt implements ScsiDevice {
    static final int CHANGER = 3;

    private static final int READ = 0x08;
    private static final int SPACE = 0x11;
    private static final int READ_POSITION = 0x34;
    private static final int READ_ELEMENT_STATUS = 0xb8;
    private static final byte[] UNKNOWN_COMMAND = {0x72, 5, 0x20, 0, 0, 0, 0, 0};
    private static final byte[] END_OF_DATA = {0x72, 8, 0, 5, 0, 0, 0, 0};

    private final ScsiDevice device;

    Tgt(ScsiDevice device) {
        this.device = device;
    }

    /** Slots 100 and 101 have cartridges of 500 MiB, 102 one of 2 MiB, and 103 a cleaning cartridge. */
    static Process start(Lab lab) throws Exception {
        return start(lab, "new T00001L9 500 data; new T00002L9 500 data; new T00003L9 2 data; new CLN001L1 1 clean", 6);
    }

    /** @param cartridges shell commands {@code new BARCODE MEBIBYTES TYPE}, in the order of the slots */
    static Process start(Lab lab, String cartridges, int slots) throws Exception {
        Needs.programs("tgtd", "tgtadm", "tgtimg");
        Process server = lab.serve("tgtd -f --iscsi portal=127.0.0.1:3260");
        lab.run("""
            new() {
                tgtimg --op new --device-type tape --barcode $1 --size $2 --type $3 --file $1 --thin-provisioning
                barcodes="$barcodes $1"
            }
            barcodes=
            %s
            head -c 1024 /dev/zero >smc
            until tgtadm --mode system --op show; do sleep 0.05; done
            t() { tgtadm --lld iscsi --tid 1 --mode "$@"; }
            set_() { t logicalunit --op update --lun $1 --params $2; }
            t target --op new -T %s
            t logicalunit --op new --lun 3 --device-type changer -b "$PWD/smc"
            set_ 3 "media_home=$PWD"
            set_ 3 element_type=1,start_address=10,quantity=1
            set_ 3 element_type=4,start_address=1,quantity=2
            set_ 3 element_type=3,start_address=50,quantity=1
            set_ 3 element_type=2,start_address=100,quantity=%d
            for n in 1 2; do
                t logicalunit --op new --lun $n --device-type tape
                set_ $n online=0,scsi_sn=D$n
                set_ 3 element_type=4,address=$n,tid=1,lun=$n
            done
            n=100
            for barcode in $barcodes; do
                set_ 3 element_type=2,address=$n,barcode=$barcode,sides=1
                n=$((n + 1))
            done
            t target --op bind -I 127.0.0.1
            """.formatted(cartridges, Lab.TARGET, slots));
        return server;
    }

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        int opcode = cdb[0] & 0xff;
        if (opcode == READ_POSITION) {
            // It always says block 0.
            return new Result(Result.CHECK_CONDITION, UNKNOWN_COMMAND, 0);
        }
        Result result = device.execute(cdb, direction, data, timeout);
        if (opcode == READ_ELEMENT_STATUS && result.status() == Result.GOOD) {
            return withLastBytes(result, data);
        }
        Sense sense = Sense.parse(result.sense()).orElse(null);
        if (opcode == SPACE && sense != null && sense.code() == 0x0005) {
            // It has NO SENSE for the end of data.
            return new Result(result.status(), END_OF_DATA, 0);
        }
        if (opcode == READ && sense != null && sense.wrongLength() && sense.residue() > 0) {
            return rereadShortBlock(cdb, data, result, (int) (data.byteSize() - sense.residue()));
        }
        return result;
    }

    /** Of a block that is shorter than the buffer it transfers the wrong count; asked exactly, the right one. */
    private Result rereadShortBlock(byte[] cdb, MemorySegment data, Result first, int length) throws IOException {
        if (first.transferredBytes() < length) {
            byte[] oneBack = {SPACE, 0, -1, -1, -1, 0};
            device.execute(oneBack, Direction.NONE, MemorySegment.NULL, Duration.ZERO);
            byte[] exact = {cdb[0], 0, (byte) (length >> 16), (byte) (length >> 8), (byte) length, 0};
            device.execute(exact, Direction.FROM_DEVICE, data.asSlice(0, length), Duration.ZERO);
        }
        return new Result(first.status(), first.sense(), length);
    }

    /** Element status lacks its last 8 bytes. They are padding as long as serial numbers have two characters. */
    private static Result withLastBytes(Result result, MemorySegment data) {
        int length = result.transferredBytes() + 8;
        data.asSlice(length - 8, 8).fill((byte) 0);
        return new Result(result.status(), result.sense(), length);
    }

    @Override
    public String name() {
        return device.name();
    }

    @Override
    public int maxTransferBytes() {
        return device.maxTransferBytes();
    }

    @Override
    public void close() throws IOException {
        device.close();
    }
}
