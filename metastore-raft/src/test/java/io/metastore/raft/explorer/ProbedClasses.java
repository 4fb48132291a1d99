package io.metastore.raft.explorer;

import io.metastore.raft.paths.SpecialPaths;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Enumeration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Loader of a second copy of all classes outside the JDK, in which those of Ratis' server and of
 * this module have {@linkplain Probing probes}. Other tests in the JVM keep the original classes.
 */
final class ProbedClasses extends ClassLoader {
  private static final String HERE = "io.metastore.raft.explorer.";
  private static final List<String> PROBED =
      List.of(
          "io.metastore.raft.", "org.apache.ratis.server.", "io.metastore.api.file.DurableFiles");

  static {
    registerAsParallelCapable();
  }

  private final ClassLoader source = ProbedClasses.class.getClassLoader();
  private final Set<String> found = ConcurrentHashMap.newKeySet();
  private final SpecialPaths paths;

  ProbedClasses(SpecialPaths paths) {
    // Not the platform's loader, which would find the originals in their modules.
    super("explorer", null);
    this.paths = paths;
  }

  /** Runs an {@link Exploration} with settings on this thread, and returns its reports. */
  @SuppressWarnings("unchecked") // The copy's own types do not exist outside of it.
  List<String> explore(Properties settings) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(this);
    List<String> reports;
    try {
      Object exploration =
          loadClass(HERE + "Exploration").getConstructor(Properties.class).newInstance(settings);
      reports = ((Callable<List<String>>) exploration).call();
    } finally {
      thread.setContextClassLoader(before);
    }
    Set<String> missing = Probing.required();
    missing.removeAll(found);
    if (!missing.isEmpty()) {
      throw new IllegalStateException("this release of Ratis needs other probes than " + missing);
    }
    return reports;
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (name.startsWith("java.") || name.startsWith("javax.")) {
      return getPlatformClassLoader().loadClass(name);
    }
    try (InputStream in = source.getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = paths.marked(name, in.readAllBytes());
      if (!name.startsWith(HERE) && PROBED.stream().anyMatch(name::startsWith)) {
        bytes = Probing.rewrite(bytes, found);
      }
      if (name.equals("io.metastore.core.task.RetriedTask")) {
        bytes = withoutRetries(bytes);
      }
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  /** Makes each failure of a background task stop its member, so that no retry hides a bug. */
  private static byte[] withoutRetries(byte[] original) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    ClassVisitor visitor =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public @Nullable MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            MethodVisitor method =
                super.visitMethod(access, name, descriptor, signature, exceptions);
            if (!name.equals("isFatal")) {
              return method;
            }
            method.visitCode();
            method.visitInsn(Opcodes.ICONST_1);
            method.visitInsn(Opcodes.IRETURN);
            method.visitMaxs(0, 0);
            method.visitEnd();
            return null;
          }
        };
    new ClassReader(original).accept(visitor, 0);
    return writer.toByteArray();
  }

  @Override
  protected @Nullable URL findResource(String name) {
    return source.getResource(name);
  }

  @Override
  protected Enumeration<URL> findResources(String name) throws IOException {
    return source.getResources(name);
  }
}
