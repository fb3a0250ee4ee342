import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.PoolEntry;

/** What short commands use. The JVM loads all of a class archive at each start, so theirs has no more than this. */
final Pattern SHORT = Pattern.compile("org/scoutfs/((common/\\w+|format|block|btree|device|catalog|host|libc|counter"
        + "|app/(status|facts|mounted|usercommands)|archive/(volume|store|rules))/"
        + "|bulk/(File|Bulk|Walk|User)|app/bulk/(Usage|Bulk|VolumeDirectory)|fuse/mount/MountTable)[^/]*");

/**
 * Lists the classes of ScoutFS for each profile of the launcher, and prepares picocli's jar for the class archives
 * (docs/dev/decisions/0016-quick-starts.md). Then it runs make-archives. The build calls it with that script, and
 * with the command's jar as its class path.
 */
void main(String[] args) throws IOException, InterruptedException {
    Path jar = Path.of(System.getProperty("java.class.path"));
    Path lib = jar.resolveSibling("lib");
    raiseJar(lib.resolve("picocli.jar"));
    List<Path> jars = new ArrayList<>(List.of(jar));
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(lib, "scoutfs-*.jar")) {
        modules.forEach(jars::add);
    }
    Set<String> forShort = new TreeSet<>();
    Set<String> forLong = new TreeSet<>();
    for (Path each : jars) {
        try (ZipFile zip = new ZipFile(each.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches("org/[\\w/$]+\\.class")) {
                    String name = entry.getName().replace(".class", "");
                    forLong.add(name);
                    if (SHORT.matcher(name).matches()) {
                        String sites = callSites(zip.getInputStream(entry).readAllBytes());
                        forShort.addAll(sites.isEmpty() ? List.of(name) : List.of(name, "@cp " + name + sites));
                    }
                }
            }
        }
    }
    forLong.addAll(forShort);
    Files.write(jar.resolveSibling("short.classes"), forShort);
    Files.write(jar.resolveSibling("long.classes"), forLong);
    String javaHome = System.getProperty("java.home");
    System.exit(new ProcessBuilder(args[0], javaHome, jar.toString()).inheritIO().start().waitFor());
}

/** Returns the indexes of the lambdas and other call sites, which the JVM then links ahead of time. */
String callSites(byte[] classFile) {
    StringBuilder indexes = new StringBuilder();
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
        if (entry instanceof InvokeDynamicEntry) {
            indexes.append(' ').append(entry.index());
        }
    }
    return indexes.toString();
}

void raiseJar(Path from) throws IOException {
    Path to = from.resolveSibling(from.getFileName() + ".new");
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
        }
    }
    Files.move(to, from, StandardCopyOption.REPLACE_EXISTING);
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
