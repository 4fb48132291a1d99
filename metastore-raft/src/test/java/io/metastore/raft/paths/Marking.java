package io.metastore.raft.paths;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Rewriting of a class, in which some lines call {@link Entered#mark} first. */
final class Marking extends ClassVisitor {
  private final Map<Integer, Integer> paths;

  private Marking(ClassVisitor next, Map<Integer, Integer> paths) {
    super(Opcodes.ASM9, next);
    this.paths = paths;
  }

  /**
   * Returns the rewritten class.
   *
   * @param paths number of the path, by line
   */
  static byte[] rewrite(byte[] original, Map<Integer, Integer> paths) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(original).accept(new Marking(writer, paths), 0);
    return writer.toByteArray();
  }

  @Override
  public MethodVisitor visitMethod(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    return new Body(super.visitMethod(access, name, descriptor, signature, exceptions));
  }

  /** A call waits for an instruction, because the frame of a line follows its number. */
  private final class Body extends MethodVisitor {
    private @Nullable Integer due;

    Body(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitLineNumber(int line, Label start) {
      super.visitLineNumber(line, start);
      due = paths.get(line);
    }

    private void mark() {
      if (due != null) {
        super.visitLdcInsn(due);
        String owner = Type.getInternalName(Entered.class);
        super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, "mark", "(I)V", false);
        due = null;
      }
    }

    @Override
    public void visitInsn(int opcode) {
      mark();
      super.visitInsn(opcode);
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
      mark();
      super.visitVarInsn(opcode, variable);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      mark();
      super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      mark();
      super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
      mark();
      super.visitJumpInsn(opcode, target);
    }
  }
}
