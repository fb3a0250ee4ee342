package org.scoutfs.tape.iscsi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import org.scoutfs.tape.scsi.ScsiBus;

/**
 * A library of tgt for this process and others: two drives, a mail slot, blank cartridges from {@code T00001L9} on, and
 * two free slots. It needs root, and skips the test without its programs.
 */
public final class TgtLibrary {
    private final Path dir;
    private final Lab lab;
    private final long serverPid;
    private final List<String> barcodes;

    /** @param dir empty, and without blanks in its path; gets a file for each cartridge, named by its barcode */
    public TgtLibrary(Path dir, int cartridges, int sizeMebibytes) throws Exception {
        this.dir = dir;
        barcodes = IntStream.rangeClosed(1, cartridges)
                .mapToObj("T%05dL9"::formatted)
                .toList();
        String script = barcodes.stream()
                .map(barcode -> "new " + barcode + " " + sizeMebibytes + " data")
                .collect(Collectors.joining("\n"));
        lab = new Lab(dir);
        try {
            serverPid = Tgt.start(lab, script, cartridges + 2).pid();
            writeProvider();
        } catch (Exception | AssertionError e) {
            lab.end();
            throw e;
        }
    }

    public List<String> barcodes() {
        return barcodes;
    }

    public ScsiBus bus() {
        return new TgtBus(serverPid, dir);
    }

    /** With these, as in {@code SCOUTFS_JAVA_OPTS}, {@link ScsiBus#ofHost} is this library in another JVM. */
    public String javaOptions() {
        // A JVM with an agent refuses to start if it is to archive its classes.
        return "-XX:-AutoCreateSharedArchive -javaagent:" + dir.resolve("provider.jar") + " -D" + TgtBus.PROPERTY + "="
                + serverPid + ":" + dir;
    }

    /** Kills tgtd. */
    public void end() throws Exception {
        lab.end();
    }

    /** The test jar does not register the provider: it would take the place of sg in all tests. */
    private void writeProvider() throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(
                Attributes.Name.CLASS_PATH,
                TgtBus.class.getProtectionDomain().getCodeSource().getLocation().toString());
        attributes.putValue("Premain-Class", TgtBus.class.getName());
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(dir.resolve("provider.jar")), manifest)) {
            jar.putNextEntry(new ZipEntry("META-INF/services/" + ScsiBus.class.getName()));
            jar.write(TgtBus.class.getName().getBytes(UTF_8));
        }
    }
}
