package org.scoutfs.app.it;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;
import org.scoutfs.vfs.LocalVfs;

/** A Java agent that gives a running daemon a defect: making a symbolic link throws an ArithmeticException. */
public final class Defect implements ClassFileTransformer {
    /** The agent, for {@code jcmd PID JVMTI.agent_load}. */
    static void writeJar(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Agent-Class", Defect.class.getName());
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        String name = Defect.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = Objects.requireNonNull(Defect.class.getResourceAsStream("/" + name))) {
            out.putNextEntry(new JarEntry(name));
            in.transferTo(out);
        }
    }

    public static void agentmain(String arguments, Instrumentation jvm) throws UnmodifiableClassException {
        jvm.addTransformer(new Defect(), true);
        jvm.retransformClasses(LocalVfs.class);
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] bytes) {
        if (loaded != LocalVfs.class) {
            return null;
        }
        ClassDesc thrown = ClassDesc.of(ArithmeticException.class.getName());
        ClassFile file = ClassFile.of();
        return file.transformClass(
                file.parse(bytes),
                ClassTransform.transformingMethods(
                        method -> method.methodName().equalsString("symlink"), (method, element) -> {
                            if (element instanceof CodeModel) {
                                method.withCode(code -> code.new_(thrown)
                                        .dup()
                                        .invokespecial(thrown, ConstantDescs.INIT_NAME, ConstantDescs.MTD_void)
                                        .athrow());
                            } else {
                                method.with(element);
                            }
                        }));
    }
}
