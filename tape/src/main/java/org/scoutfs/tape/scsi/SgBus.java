package org.scoutfs.tape.scsi;

import java.io.IOException;
import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** The devices of Linux's sg driver. Their names are paths. */
final class SgBus implements ScsiBus {
    @Override
    public List<String> names() throws IOException {
        return SgNodes.find().stream().map(NameText::of).toList();
    }

    @Override
    public ScsiDevice open(String name) throws IOException {
        try {
            return SgDevice.openDrive(NameText.path(name));
        } catch (FsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
