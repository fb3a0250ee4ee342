package org.scoutfs.app.bulk;

import java.util.List;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.libc.NameText;

/**
 * Where an earlier file or tree is restored.
 *
 * @param into a directory that exists
 * @param name the name in it that the first file of the way gets; empty if the directory itself gets the entries
 * @param way the directories that have to be made on the way to the file, and the file itself
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record Destination(String into, byte[] name, List<EarlierFile> way) {
    /** Returns the path of the first file of the way. */
    String top() {
        return name.length == 0 ? into : into + "/" + NameText.decode(name);
    }
}
