import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.PoolEntry;

/**
 * Prepares what the class archive of short commands is made of (docs/dev/decisions/0016-quick-starts.md). Run by
 * build.sh, with the command's jars on the class path.
 *
 * <p>Arguments: picocli's jar, its replacement, the recorded list of classes, the list for {@code java -Xshare:dump}.
 */
void main(String[] args) throws IOException {
    Map<String, byte[]> raised = raiseJar(Path.of(args[0]), Path.of(args[1]));
    List<String> recorded = Files.readAllLines(Path.of(args[2]));
    List<String> lines = new ArrayList<>(recorded);
    for (String name : recorded) {
        String file = name + ".class";
        try (InputStream found = ClassLoader.getSystemResourceAsStream(file)) {
            if (found != null) {
                String sites = callSites(raised.getOrDefault(file, found.readAllBytes()));
                if (!sites.isEmpty()) {
                    lines.add("@cp " + name + sites);
                }
            }
        }
    }
    Files.write(Path.of(args[3]), lines);
}

/** The JVM links these ahead of time. Their indexes change with each compilation, so they cannot be recorded. */
String callSites(byte[] classFile) {
    StringBuilder indexes = new StringBuilder();
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
        if (entry instanceof InvokeDynamicEntry) {
            indexes.append(' ').append(entry.index());
        }
    }
    return indexes.toString();
}

/** Returns the entries of the new jar by name. */
Map<String, byte[]> raiseJar(Path from, Path to) throws IOException {
    Map<String, byte[]> entries = new HashMap<>();
    try (ZipFile in = new ZipFile(from.toFile());
            ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(to))) {
        for (ZipEntry entry : Collections.list(in.entries())) {
            byte[] bytes = in.getInputStream(entry).readAllBytes();
            if (entry.getName().endsWith(".class")) {
                bytes = raise(bytes);
            }
            ZipEntry copy = new ZipEntry(entry.getName());
            copy.setTimeLocal(entry.getTimeLocal());
            out.putNextEntry(copy);
            out.write(bytes);
            entries.put(entry.getName(), bytes);
        }
    }
    return entries;
}

/** The same code with stack maps: the JVM leaves classes of Java 5 out of a linked archive, and all that extend them. */
byte[] raise(byte[] classFile) {
    ClassFile files = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
    ClassModel model = files.parse(classFile);
    if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
        return classFile;
    }
    ClassTransform version = (builder, element) ->
            builder.with(element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0) : element);
    byte[] raised = files.transformClass(
            model, version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
    for (VerifyError error : files.verify(raised)) {
        throw error;
    }
    return raised;
}
