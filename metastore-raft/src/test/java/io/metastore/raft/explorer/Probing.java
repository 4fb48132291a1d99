package io.metastore.raft.explorer;

import io.metastore.raft.apply.Flusher;
import io.metastore.raft.ratis.replication.UnappliedEntries;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Rewriting of a class of Ratis or of the product: its code stays, and calls {@link Probes}. */
final class Probing extends ClassVisitor {
  private static final String PROBES = "io/metastore/raft/explorer/Probes";
  private static final String OBJECT = "Ljava/lang/Object;";

  /** Entry of both ways of a leader's entries: Ratis' own, and the short one. */
  private static final String APPEND = "FollowerAppends.append/2";

  /**
   * Calls at the beginning of a method. A probe gets the method's object and first argument. If
   * that object is not the server, the probe of a request gets both arguments.
   */
  private static final Map<String, String> BEFORE =
      Map.ofEntries(
          Map.entry("RaftServerImpl.start/0", "starting"),
          Map.entry("RaftServerImpl.changeToLeader/0", "elected"),
          Map.entry("Failover.stand/2", "standing"),
          Map.entry("StateMachineUpdater.applyOwn/1", "applying"),
          Map.entry("RatisStateMachine.commit/1", "applying"),
          Map.entry("ApplyLoop.apply/1", "draining"),
          Map.entry("RaftStorageImpl.writeRaftConfiguration/1", "storing"),
          Map.entry("DurableFiles.sync/2", "syncing"),
          Map.entry("WatchedDisk.probe/0", "probing"),
          Map.entry(APPEND, "handling"),
          Map.entry("RaftServerImpl.installSnapshot/1", "handling"),
          Map.entry("RaftServerImpl.requestVote/1", "handling"),
          Map.entry("SegmentedRaftLog.appendEntryImpl/2", "appending"));

  /** Methods that change a part of a server's state. */
  private static final Map<String, String> CHANGES =
      Map.of(
          "ConfigurationManager.setCurrentConf/1", "configuration",
          "ServerState.setLeader/2", "leader",
          "ServerState.grantVote/1", "vote",
          "SegmentedRaftLog.truncateImpl/1", "log");

  private static final String OPEN_LOG = "RaftLogBase.open/2";
  private static final String COMMIT = "RaftLogBase.updateCommitIndex/3";
  private static final String OPEN_FILE = "BufferedWriteChannel.open/3";
  private static final String SYNC = "BufferedWriteChannel.flush/0";
  private static final String VOTE = "SegmentedRaftLog.persistMetadata/1";
  private static final String WRITE = "SegmentedRaftLogOutputStream.write/1";

  /** Ends the distrust of a wrong store when that store is rebuilt. */
  private static final String REBUILD = "StoreGuard.rebuild/0";

  /** Milliseconds that a closing member waits for its calls, in the product and here. */
  private static final Long DRAIN = 1500L;

  private static final Long SHORT_DRAIN = 150L;

  /** Size of the unapplied entries at which a follower delays its answers, likewise. */
  private static final Long UNAPPLIED = UnappliedEntries.BYTES_MAX;

  private static final Long FEW_UNAPPLIED = 16 * Flusher.ENTRY_BYTES;

  private final Set<String> found;
  private String type = "";

  private Probing(ClassVisitor next, Set<String> found) {
    super(Opcodes.ASM9, next);
    this.found = found;
  }

  /** Returns the methods without which an invariant would not be checked. */
  static Set<String> required() {
    Set<String> methods =
        new TreeSet<>(Set.of(OPEN_LOG, COMMIT, OPEN_FILE, SYNC, VOTE, WRITE, REBUILD));
    methods.addAll(BEFORE.keySet());
    methods.addAll(CHANGES.keySet());
    return methods;
  }

  /**
   * Returns the rewritten class.
   *
   * @param found gets the methods into which a probe was put
   */
  static byte[] rewrite(byte[] original, Set<String> found) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(original).accept(new Probing(writer, found), 0);
    return writer.toByteArray();
  }

  @Override
  public void visit(
      int version,
      int access,
      String name,
      @Nullable String signature,
      @Nullable String parent,
      String @Nullable [] interfaces) {
    type = name.substring(name.lastIndexOf('/') + 1);
    super.visit(version, access, name, signature, parent, interfaces);
  }

  @Override
  public MethodVisitor visitMethod(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    return new Body(
        super.visitMethod(access, name, descriptor, signature, exceptions),
        type + "." + name,
        Type.getArgumentCount(descriptor));
  }

  private final class Body extends MethodVisitor {
    private final String name;
    private final int arguments;
    private final String method;
    private int line;
    private boolean monitorLeft;

    Body(MethodVisitor next, String name, int arguments) {
      super(Opcodes.ASM9, next);
      this.name = name;
      this.arguments = arguments;
      this.method = name + "/" + arguments;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      String before = BEFORE.get(method);
      String part = CHANGES.get(method);
      if (before != null) {
        probeWithObjects(before, arguments == 0 ? 1 : 2);
      } else if (part != null) {
        super.visitLdcInsn(part);
        probe("changing", "(Ljava/lang/String;)V");
      } else if (method.equals(OPEN_FILE)) {
        super.visitVarInsn(Opcodes.ALOAD, 0);
        super.visitVarInsn(Opcodes.ILOAD, 1);
        probe("opening", "(Ljava/io/File;Z)V");
      }
    }

    @Override
    public void visitLineNumber(int number, Label start) {
      line = number;
      super.visitLineNumber(number, start);
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode == Opcodes.ARETURN && "handling".equals(BEFORE.get(method))) {
        probeWithObjects("handled", 1);
      } else if (opcode == Opcodes.RETURN && method.equals(OPEN_LOG)) {
        probeWithObjects("opened", 1);
      } else if (opcode == Opcodes.RETURN && method.equals(WRITE)) {
        probeWithObjects("written", 2);
      } else if (opcode == Opcodes.RETURN && method.equals(VOTE)) {
        probeWithObjects("voteWritten", 2);
      }
      monitorLeft = opcode == Opcodes.MONITOREXIT;
      super.visitInsn(opcode);
    }

    /** The label after the release of a monitor ends the range whose handler releases it again. */
    @Override
    public void visitLabel(Label label) {
      super.visitLabel(label);
      if (monitorLeft) {
        monitorLeft = false;
        lockLeft(true);
      }
    }

    @Override
    public void visitLdcInsn(Object value) {
      if (name.equals("Replication.<clinit>") && value.equals(DRAIN)) {
        // A crashed member must be closed before its next start, which should follow soon.
        super.visitLdcInsn(SHORT_DRAIN);
      } else if (name.equals("RatisServer.start") && value.equals(UNAPPLIED)) {
        // No schedule writes as much as the product's limit.
        super.visitLdcInsn(FEW_UNAPPLIED);
      } else {
        super.visitLdcInsn(value);
      }
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String called, String descriptor, boolean isInterface) {
      if (owner.equals("java/nio/channels/FileChannel") && called.equals("force")) {
        probe(method.equals(SYNC) ? "forceLog" : "force", "(L" + owner + ";Z)V");
      } else if (owner.equals("java/io/FileDescriptor") && called.equals("sync")) {
        probe("sync", "(L" + owner + ";)V");
      } else if (method.equals(COMMIT) && called.equals("updateIncreasingly")) {
        super.visitVarInsn(Opcodes.ALOAD, 0);
        super.visitVarInsn(Opcodes.LLOAD, 3);
        super.visitVarInsn(Opcodes.ILOAD, 5);
        probe("commit", "(L" + owner + ";JLjava/util/function/Consumer;" + OBJECT + "JZ)Z");
      } else {
        if (method.equals(REBUILD) && called.equals("distrust")) {
          probe("rebuilt", "()V");
        }
        super.visitMethodInsn(opcode, owner, called, descriptor, isInterface);
        if ((owner.startsWith("java/util/concurrent/locks/") && called.equals("unlock"))
            || (owner.endsWith("/AutoCloseableLock") && called.equals("close"))) {
          lockLeft(false);
        }
      }
    }

    private void lockLeft(boolean monitor) {
      super.visitLdcInsn(name + ":" + line);
      super.visitInsn(monitor ? Opcodes.ICONST_1 : Opcodes.ICONST_0);
      super.visitMethodInsn(
          Opcodes.INVOKESTATIC, PROBES, "lockLeft", "(Ljava/lang/String;Z)V", false);
    }

    private void probeWithObjects(String probe, int count) {
      int first = method.equals(APPEND) ? 1 : 0;
      for (int i = 0; i < count; i++) {
        super.visitVarInsn(Opcodes.ALOAD, first + i);
      }
      probe(probe, "(" + OBJECT.repeat(count) + ")V");
    }

    private void probe(String probe, String descriptor) {
      found.add(method);
      super.visitMethodInsn(Opcodes.INVOKESTATIC, PROBES, probe, descriptor, false);
    }
  }
}
