package io.metastore.compatibility;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.ClassFile;
import javassist.bytecode.Descriptor;
import javassist.bytecode.MethodInfo;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Jars with the signatures of the packages that a module exports to everyone, and without code.
 * japicmp compares them, and javac compiles against them.
 */
final class ApiStubs {
  private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;
  private static final int SIGNATURES_ONLY = ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG;
  private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private ApiStubs() {}

  /** Writes the stubs of each module of this build that exports a package to everyone. */
  static void writeAll(Path folder) throws IOException {
    Files.createDirectories(folder);
    for (Map.Entry<String, Path> module : ClassPath.modules().entrySet()) {
      write(module.getValue(), folder.resolve(module.getKey() + ".jar"));
    }
  }

  static ModuleDescriptor descriptor(Path jar) {
    return ModuleFinder.of(jar).findAll().iterator().next().descriptor();
  }

  /** Returns a line for each type, field, constructor and method in a jar of stubs. */
  static SortedSet<String> declarations(Path stubs) throws IOException {
    SortedSet<String> lines = new TreeSet<>();
    try (ZipFile zip = new ZipFile(stubs.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        ClassFile type = new ClassFile(new DataInputStream(zip.getInputStream(entry)));
        String name = type.getName();
        lines.add(name);
        type.getFields().forEach(field -> lines.add(name + "." + field.getName()));
        for (MethodInfo method : type.getMethods()) {
          lines.add(name + "." + method.getName() + Descriptor.toString(method.getDescriptor()));
        }
      }
    }
    return lines;
  }

  private static void write(Path jar, Path stubs) throws IOException {
    Set<String> exported =
        descriptor(jar).exports().stream()
            .filter(export -> !export.isQualified())
            .map(export -> export.source().replace('.', '/'))
            .collect(Collectors.toSet());
    if (exported.isEmpty()) {
      return;
    }
    SortedMap<String, byte[]> files = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      Deque<String> wanted = new ArrayDeque<>();
      for (ZipEntry entry : zip.stream().toList()) {
        String name = entry.getName();
        if (name.endsWith(".class")
            && exported.contains(name.substring(0, Math.max(0, name.lastIndexOf('/'))))
            && isPublic(zip, name)) {
          wanted.add(name);
        }
      }
      while (!wanted.isEmpty()) {
        String name = wanted.remove();
        if (!files.containsKey(name) && zip.getEntry(name) != null) {
          ClassWriter stub = new ClassWriter(0);
          ClassReader type = read(zip, name);
          type.accept(new Signatures(stub, wanted), SIGNATURES_ONLY);
          for (String implemented : type.getInterfaces()) {
            if (zip.getEntry(implemented + ".class") != null
                && !isPublic(zip, implemented + ".class")) {
              read(zip, implemented + ".class").accept(new DefaultMethods(stub), SIGNATURES_ONLY);
            }
          }
          files.put(name, stub.toByteArray());
        }
      }
      files.put("module-info.class", bytes(zip, "module-info.class"));
    }
    zip(files, stubs);
  }

  /** Returns true if a class and the classes that enclose it are public. */
  private static boolean isPublic(ZipFile zip, String name) throws IOException {
    String outer = name.substring(0, Math.max(0, name.lastIndexOf('$'))) + ".class";
    return (read(zip, name).getAccess() & Opcodes.ACC_PUBLIC) != 0
        && (zip.getEntry(outer) == null || isPublic(zip, outer));
  }

  private static ClassReader read(ZipFile zip, String name) throws IOException {
    return new ClassReader(bytes(zip, name));
  }

  private static byte[] bytes(ZipFile zip, String name) throws IOException {
    return zip.getInputStream(zip.getEntry(name)).readAllBytes();
  }

  /** Writes an archive that depends only on the files' names and contents. */
  static void zip(SortedMap<String, byte[]> files, Path archive) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(FIXED_TIME);
        out.putNextEntry(entry);
        out.write(file.getValue());
      }
    }
  }

  /** Copies the members that others can use, and asks for the classes that this one is part of. */
  private static final class Signatures extends ClassVisitor {
    private final Deque<String> wanted;

    Signatures(ClassWriter stub, Deque<String> wanted) {
      super(Opcodes.ASM9, stub);
      this.wanted = wanted;
    }

    @Override
    public void visit(
        int version,
        int access,
        String name,
        @Nullable String signature,
        String parent,
        String[] interfaces) {
      wanted.add(parent + ".class");
      List.of(interfaces).forEach(type -> wanted.add(type + ".class"));
      super.visit(version, access, name, signature, parent, interfaces);
    }

    @Override
    public void visitNestHost(String host) {
      wanted.add(host + ".class");
      super.visitNestHost(host);
    }

    @Override
    public @Nullable FieldVisitor visitField(
        int access, String name, String type, @Nullable String signature, @Nullable Object value) {
      return (access & VISIBLE) == 0
          ? null
          : super.visitField(access, name, type, signature, value);
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int access,
        String name,
        String type,
        @Nullable String signature,
        String @Nullable [] thrown) {
      return (access & VISIBLE) == 0
          ? null
          : super.visitMethod(access, name, type, signature, thrown);
    }
  }

  /**
   * Copies the default methods of a hidden interface into the class that implements it. Callers see
   * them as methods of that class, but japicmp does not look for them in the interface.
   */
  private static final class DefaultMethods extends ClassVisitor {
    private final ClassWriter stub;

    DefaultMethods(ClassWriter stub) {
      super(Opcodes.ASM9);
      this.stub = stub;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int access,
        String name,
        String type,
        @Nullable String signature,
        String @Nullable [] thrown) {
      int kind = access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_ABSTRACT | Opcodes.ACC_STATIC);
      return kind == Opcodes.ACC_PUBLIC
          ? stub.visitMethod(access, name, type, signature, thrown)
          : null;
    }
  }
}
