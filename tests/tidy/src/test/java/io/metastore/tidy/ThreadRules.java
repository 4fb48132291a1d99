package io.metastore.tidy;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Checks that everything that runs later belongs to a scope (ADR 56). */
final class ThreadRules {
  /** Calls that use a timer or a pool of the whole JVM, or create a second timer. */
  private static final Pattern UNOWNED =
      Pattern.compile(
          "\\b(delayedExecutor|orTimeout|completeOnTimeout|commonPool|defaultExecutor"
              + "|parallelStream|parallel|startVirtualThread|new\\w*Scheduled\\w+"
              + "|new (java.util.)?Timer|new ScheduledThreadPoolExecutor)$");

  /** Methods of a future that use the common pool unless their second argument is an executor. */
  private static final Pattern ASYNC_OF_ONE =
      Pattern.compile(
          "\\b(run|supply|complete|whenComplete|handle|exceptionally(Compose)?"
              + "|then(Run|Accept|Apply|Compose))Async$");

  /** Those whose third argument is the executor. */
  private static final Pattern ASYNC_OF_TWO =
      Pattern.compile(
          "\\b(thenCombine|thenAcceptBoth|runAfterBoth|(applyTo|accept|runAfter)Either)Async$");

  /** Calls that create a platform thread, or a thread outside a scope. */
  private static final Pattern THREAD =
      Pattern.compile(
          "\\b(forkPlatform\\w*|Thread.of(Platform|Virtual)|Executors.new\\w+"
              + "|new (Thread|ThreadPool|ThreadPoolExecutor))$");

  /**
   * Call, creation of an object, or reference to a method.
   *
   * @param name its text without arguments, such as {@code scope.fork} or {@code new Thread}
   */
  private record Call(String name, int arguments, TreePath path) {}

  private ThreadRules() {}

  /** Returns true for the sources of members, servers and clients, but not of test tools. */
  static boolean applies(JavaSource source) {
    return !source.packageName().matches("io.metastore.(testkit|support|junit|bench)\\b.*")
        && !source.path().endsWith("TaskScope.java");
  }

  /** Returns the calls that run something on a thread that no scope owns. */
  static List<String> unownedWork(JavaSource source) {
    List<String> found = new ArrayList<>();
    scan(
        source,
        call -> {
          if (UNOWNED.matcher(call.name()).find()
              || (call.arguments() < 2 && ASYNC_OF_ONE.matcher(call.name()).find())
              || (call.arguments() < 3 && ASYNC_OF_TWO.matcher(call.name()).find())) {
            found.add(source.firstLine(call.path().getLeaf()) + ": " + call.name());
          }
        });
    return found;
  }

  /** Returns the creations of threads whose statement follows no comment about a thread. */
  static List<String> threadsWithoutReason(JavaSource source) {
    List<String> lines = source.text().lines().map(String::strip).toList();
    List<String> found = new ArrayList<>();
    scan(
        source,
        call -> {
          if (THREAD.matcher(call.name()).find()) {
            int line = (int) source.firstLine(statement(call.path()));
            if (!commentAbove(lines, line).contains("thread")) {
              found.add(line + ": " + call.name());
            }
          }
        });
    return found;
  }

  private static Tree statement(TreePath path) {
    return path.getLeaf() instanceof StatementTree
        ? path.getLeaf()
        : statement(path.getParentPath());
  }

  private static String commentAbove(List<String> lines, int line) {
    StringBuilder comment = new StringBuilder();
    for (int i = line - 2; i >= 0 && lines.get(i).startsWith("//"); i--) {
      comment.append(lines.get(i));
    }
    return comment.toString();
  }

  private static void scan(JavaSource source, Consumer<Call> receiver) {
    new TreePathScanner<Void, Void>() {
      @Override
      public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        found(call.getMethodSelect().toString(), call.getArguments());
        return super.visitMethodInvocation(call, null);
      }

      @Override
      public Void visitNewClass(NewClassTree creation, Void unused) {
        found("new " + creation.getIdentifier(), creation.getArguments());
        return super.visitNewClass(creation, null);
      }

      @Override
      public Void visitMemberReference(MemberReferenceTree reference, Void unused) {
        found(reference.getQualifierExpression() + "." + reference.getName(), List.of());
        return super.visitMemberReference(reference, null);
      }

      private void found(String name, List<? extends ExpressionTree> arguments) {
        receiver.accept(new Call(name, arguments.size(), getCurrentPath()));
      }
    }.scan(source.unit(), null);
  }
}
