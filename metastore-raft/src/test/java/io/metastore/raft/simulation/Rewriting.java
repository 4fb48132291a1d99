package io.metastore.raft.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewriting of a class of the product for the simulation. Its own code stays; its calls of the
 * JDK's locks, waits, threads and clocks become those of {@link Hooks}, and a {@linkplain
 * Scheduler#point point} precedes each access to state that threads share.
 */
final class Rewriting extends ClassVisitor {
  private static final String HERE = "io/metastore/raft/simulation/";
  private static final String HOOKS = HERE + "Hooks";
  private static final String FUTURE = "java/util/concurrent/CompletableFuture";
  private static final String SCOPE = "io/metastore/core/task/TaskScope";

  private static final String CACHE = "io/metastore/core/mvcc/RecordCache";
  private static final Integer CACHE_CHUNK_BYTES = 256 << 10;
  private static final Integer SMALL_CHUNK_BYTES = 4 << 10;

  /** Types whose objects are replaced by those of a subclass. */
  private static final Map<String, String> CREATED =
      Map.of(
          "java/util/concurrent/locks/ReentrantLock", HERE + "SimulatedLock",
          "java/util/concurrent/CountDownLatch", HERE + "SimulatedLatch",
          "java/util/concurrent/Semaphore", HERE + "SimulatedSemaphore",
          "io/metastore/core/task/Signals", HERE + "SimulatedSemaphore",
          "java/util/concurrent/LinkedBlockingQueue", HERE + "SimulatedQueue");

  /** Replaced calls. Each has a hook of the same name. */
  private static final Set<String> CALLED =
      Set.of(
          "java/lang/System.nanoTime",
          "java/lang/System.currentTimeMillis",
          "java/lang/ThreadLocal.withInitial",
          "io/metastore/raft/transport/PeerLink.ask",
          "java/util/concurrent/SynchronousQueue.poll",
          FUTURE + ".get",
          FUTURE + ".join",
          SCOPE + ".fork",
          SCOPE + ".forkPlatform",
          SCOPE + ".pause");

  /** Calls that would leave the simulation, unless they are given an executor. */
  private static final Set<String> FORBIDDEN =
      Set.of(
          "java/lang/Thread.start",
          "java/lang/Thread.sleep",
          "java/lang/Thread.join",
          "java/lang/Object.wait",
          "java/util/concurrent/locks/LockSupport.park",
          "java/util/concurrent/locks/LockSupport.parkNanos",
          FUTURE + ".runAsync");

  /** Calls of a future that other threads notice, or by which this one notices others. */
  private static final Set<String> SHARED_FUTURE =
      Set.of("complete", "completeExceptionally", "isDone", "whenComplete", "thenCompose");

  private final Set<String> volatileFields = new HashSet<>();
  private final List<Planted> planted;
  private boolean sharesMaps;
  private String name = "";

  private Rewriting(ClassVisitor next, List<Planted> planted) {
    super(Opcodes.ASM9, next);
    this.planted = planted;
  }

  /** Returns the rewritten class. */
  static byte[] rewrite(byte[] original, List<Planted> faults) {
    ClassReader reader = new ClassReader(original);
    ClassWriter writer = new ClassWriter(0);
    List<Planted> here = faults.stream().filter(f -> f.isIn(reader.getClassName())).toList();
    Rewriting rewriting = new Rewriting(writer, here);
    reader.accept(rewriting.new SharedState(), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    reader.accept(rewriting, 0);
    return writer.toByteArray();
  }

  /** Search for the state of a class that threads share: volatile fields and concurrent maps. */
  private final class SharedState extends ClassVisitor {
    SharedState() {
      super(Opcodes.ASM9);
    }

    @Override
    public @Nullable FieldVisitor visitField(
        int access, String field, String type, @Nullable String signature, @Nullable Object value) {
      if ((access & Opcodes.ACC_VOLATILE) != 0) {
        volatileFields.add(field);
      }
      return null;
    }

    @Override
    public MethodVisitor visitMethod(
        int access,
        String method,
        String type,
        @Nullable String signature,
        String @Nullable [] exceptions) {
      return new MethodVisitor(Opcodes.ASM9) {
        @Override
        public void visitTypeInsn(int opcode, String created) {
          sharesMaps |= created.equals("java/util/concurrent/ConcurrentHashMap");
        }
      };
    }
  }

  @Override
  public void visit(
      int version,
      int access,
      String type,
      @Nullable String signature,
      @Nullable String parent,
      String @Nullable [] interfaces) {
    name = type;
    super.visit(version, access, type, signature, parent, interfaces);
  }

  @Override
  public MethodVisitor visitMethod(
      int access,
      String method,
      String type,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    return new Body(
        super.visitMethod(access, method, type, signature, exceptions), method.equals("<clinit>"));
  }

  private final class Body extends MethodVisitor {
    private final boolean initializesClass;

    Body(MethodVisitor next, boolean initializesClass) {
      super(Opcodes.ASM9, next);
      this.initializesClass = initializesClass;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      if (initializesClass) {
        hook("classInitialized", "()V");
      }
    }

    /** Makes the chunks of the record cache small. The usual ones take a tenth of a run. */
    @Override
    public void visitLdcInsn(Object value) {
      super.visitLdcInsn(
          name.equals(CACHE) && value.equals(CACHE_CHUNK_BYTES) ? SMALL_CHUNK_BYTES : value);
    }

    @Override
    public void visitMaxs(int stack, int locals) {
      // For the name of a call that is not simulated.
      super.visitMaxs(stack + 1, locals);
    }

    private void hook(String hook, String type) {
      super.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, hook, type, false);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String field, String type) {
      if (owner.equals(name) && volatileFields.contains(field) && !initializesClass) {
        hook("point", "()V");
      }
      super.visitFieldInsn(opcode, owner, field, type);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? CREATED.getOrDefault(type, type) : type);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      if (planted.stream().anyMatch(fault -> fault.matches(owner, method))) {
        omit(opcode, owner, method, type);
        return;
      }
      if (isShared(owner, method) && !initializesClass) {
        hook("point", "()V");
      }
      String call = owner + "." + method;
      if (CALLED.contains(call)) {
        hook(method, hookType(opcode == Opcodes.INVOKESTATIC, owner, type));
        return;
      }
      if (FORBIDDEN.contains(call) && !type.contains("Executor;")) {
        super.visitLdcInsn(call);
        hook("notSimulated", "(Ljava/lang/String;)V");
      }
      boolean creates = opcode == Opcodes.INVOKESPECIAL && method.equals("<init>");
      super.visitMethodInsn(
          opcode, creates ? CREATED.getOrDefault(owner, owner) : owner, method, type, isInterface);
    }

    private boolean isShared(String owner, String method) {
      return (owner.startsWith("java/util/concurrent/atomic/") && !method.equals("<init>"))
          || (owner.equals(FUTURE) && SHARED_FUTURE.contains(method))
          || owner.equals("java/util/concurrent/ConcurrentNavigableMap")
          || (sharesMaps && owner.equals("java/util/Map"));
    }

    /** Drops the receiver and the arguments of a call, and puts the planted result in its place. */
    private void omit(int opcode, String owner, String method, String type) {
      Type[] arguments = Type.getArgumentTypes(type);
      for (int i = arguments.length - 1; i >= 0; i--) {
        super.visitInsn(arguments[i].getSize() == 2 ? Opcodes.POP2 : Opcodes.POP);
      }
      if (opcode != Opcodes.INVOKESTATIC) {
        super.visitInsn(Opcodes.POP);
      }
      for (Planted fault : planted) {
        if (fault.matches(owner, method) && fault.result() != null) {
          super.visitInsn(fault.result() ? Opcodes.ICONST_1 : Opcodes.ICONST_0);
        }
      }
    }

    @Override
    public void visitInvokeDynamicInsn(
        String method, String type, Handle bootstrap, Object... arguments) {
      Object[] rewritten = arguments.clone();
      for (int i = 0; i < rewritten.length; i++) {
        if (rewritten[i] instanceof Handle handle) {
          rewritten[i] = reference(handle);
        }
      }
      super.visitInvokeDynamicInsn(method, type, bootstrap, rewritten);
    }

    /** Returns what a method reference refers to in the simulation. */
    private Handle reference(Handle handle) {
      if (CALLED.contains(handle.getOwner() + "." + handle.getName())) {
        boolean isStatic = handle.getTag() == Opcodes.H_INVOKESTATIC;
        String type = hookType(isStatic, handle.getOwner(), handle.getDesc());
        return new Handle(Opcodes.H_INVOKESTATIC, HOOKS, handle.getName(), type, false);
      }
      String created = CREATED.get(handle.getOwner());
      return created != null && handle.getTag() == Opcodes.H_NEWINVOKESPECIAL
          ? new Handle(handle.getTag(), created, handle.getName(), handle.getDesc(), false)
          : handle;
    }

    private static String hookType(boolean isStatic, String owner, String type) {
      return isStatic ? type : "(L" + owner + ";" + type.substring(1);
    }
  }
}
