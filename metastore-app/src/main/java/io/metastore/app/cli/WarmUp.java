package io.metastore.app.cli;

import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compilation of the paths of requests before the first request, from the start cache (ADR 8). It
 * sends no request and does not touch the member. A failure costs only time.
 *
 * <p>The JVM compiles a method of the start cache when the classes that the method uses are
 * initialised. So the warm-up initialises all classes of the cache's training, of the leader and of
 * a follower, and waits until the compilers have little to do.
 *
 * <p>One thread calls {@link #begin}, {@link #initializeClasses} and {@link #finish}, in this
 * order.
 */
final class WarmUp {
  /** System property with the folder of the start cache. Empty or missing for no warm-up. */
  private static final String PROPERTY = "metastore.warm-up";

  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /**
   * Limit of the initialisation of classes and the wait for the compilers together. Under load the
   * compilers stay busy for minutes.
   */
  private static final Duration TIME_MAX =
      Duration.ofSeconds(Integer.getInteger("metastore.warm-up-seconds", 3));

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

  /** Time of compilation in a {@link #LOOK_INTERVAL} from which the compilers count as busy. */
  private static final long BUSY_MILLIS = 10;

  /** Quiet intervals in a row that end the wait. One can also be a pause of the process. */
  private static final int QUIET_LOOKS = 2;

  private static final Pattern TLS_CLASS =
      Pattern.compile(
          "sun.security|com.sun.crypto|javax.crypto|javax.net.ssl|io.netty.handler.ssl"
              + "|com.amazon.corretto");

  /** The JVM's compilers. */
  interface Compilers {
    /** Adds the compiler directive in a file. */
    void addDirective(Path file) throws JMException;

    /** Removes the directive that was added last. */
    void removeDirective() throws JMException;

    /** Waits, and returns the milliseconds of the compilations that have ended meanwhile. */
    long observe(Duration time) throws InterruptedException;
  }

  private final Compilers compilers;
  private final List<String> classes;
  private final LongSupplier nanoTime;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  /** Belongs to the one thread that warms up. */
  private long deadlineNanos;

  private WarmUp(Compilers compilers, LongSupplier nanoTime, List<String> classes) {
    this.compilers = compilers;
    this.nanoTime = nanoTime;
    this.classes = classes;
    if (classes.isEmpty()) {
      finished.complete(null);
    }
  }

  /** Begins the warm-up of this process, if {@link #PROPERTY} asks for one. */
  static WarmUp begin() {
    String folder = System.getProperty(PROPERTY, "");
    // A JVM that rejects its cache shares no classes. One that records a training has no cache.
    if (!folder.isEmpty()
        && Files.exists(Path.of(folder, "start.aot"))
        && !System.getProperty("java.vm.info", "").contains("sharing")) {
      LOG.atWarn()
          .addKeyValue("cache", folder)
          .log(
              "the start cache does not fit the jars or the JVM's options, so the first requests"
                  + " are slow; if the jars or their times have changed, run bin/make-start-cache");
      return begin("");
    }
    return begin(folder);
  }

  /** Begins a warm-up with the files that {@code bin/make-start-cache} has written to a folder. */
  static WarmUp begin(String folder) {
    return begin(folder, new HotSpot(), System::nanoTime);
  }

  static WarmUp begin(String folder, Compilers compilers, LongSupplier nanoTime) {
    if (!folder.isEmpty()) {
      try {
        List<String> classes = Files.readAllLines(Path.of(folder, "start.classes"));
        if (!classes.isEmpty()) {
          // With this directive, a thread that asks for a compilation by C1 waits for it. Otherwise
          // thousands would be queued, and C1 would spend half of its time searching the queue.
          compilers.addDirective(Path.of(folder, "start.directive"));
          return new WarmUp(compilers, nanoTime, classes);
        }
      } catch (IOException | JMException | JMRuntimeException e) {
        LOG.atWarn()
            .addKeyValue("cache", folder)
            .addKeyValue("because", e.toString())
            .log("no warm-up, so the first requests are slow; run bin/make-start-cache");
      }
    }
    return new WarmUp(compilers, nanoTime, List.of());
  }

  /** Returns a future that completes when the warm-up is over. It never fails. */
  CompletableFuture<Void> finished() {
    return finished.copy();
  }

  /**
   * Initialises the classes, in the order of the training. Call this before the client port opens:
   * two threads that initialise a library's classes in different orders can deadlock. The time of
   * the warm-up counts from this call, because the node may have replayed its log for long.
   *
   * @param tls false to leave out the classes of TLS, and with them its methods
   */
  void initializeClasses(boolean tls) {
    deadlineNanos = nanoTime.getAsLong() + TIME_MAX.toNanos();
    for (String name : classes) {
      // A signal that stops the server interrupts this thread.
      if (Thread.currentThread().isInterrupted() || !hasTime()) {
        return;
      }
      if (!tls && TLS_CLASS.matcher(name).lookingAt()) {
        continue;
      }
      try {
        var unused = Class.forName(name);
      } catch (ClassNotFoundException | LinkageError e) {
        // For example a proxy, which the JVM has generated during the training.
        LOG.debug("warm-up skips class {}: {}", name, e.toString());
      }
    }
  }

  /**
   * Waits for the compilers, and ends the warm-up.
   *
   * @param needless true if the server has ended
   */
  void finish(BooleanSupplier needless) throws InterruptedException {
    if (finished.isDone()) {
      return;
    }
    try {
      int quiet = 0;
      while (quiet < QUIET_LOOKS && hasTime() && !needless.getAsBoolean()) {
        quiet = compilers.observe(LOOK_INTERVAL) < BUSY_MILLIS ? quiet + 1 : 0;
      }
      compilers.removeDirective();
    } catch (JMException | JMRuntimeException e) {
      LOG.atWarn()
          .addKeyValue("because", e.toString())
          .log("cannot remove the compiler directive, so requests may wait for compilations");
    } finally {
      finished.complete(null);
    }
  }

  private boolean hasTime() {
    return nanoTime.getAsLong() - deadlineNanos < 0;
  }

  /** Compilers of this JVM, through the diagnostic commands that {@code jcmd} also uses. */
  private static final class HotSpot implements Compilers {
    @Override
    public void addDirective(Path file) throws JMException {
      // The JVM splits the arguments at spaces, and reports a failure only as text.
      String answer = command("compilerDirectivesAdd", "\"" + file + "\"");
      if (!answer.contains("directives added")) {
        throw new JMException(answer.strip());
      }
    }

    @Override
    public void removeDirective() throws JMException {
      var unused = command("compilerDirectivesRemove");
    }

    @Override
    public long observe(Duration time) throws InterruptedException {
      CompilationMXBean compilation = ManagementFactory.getCompilationMXBean();
      if (compilation == null) {
        return 0; // -Xint
      }
      long before = compilation.getTotalCompilationTime();
      TaskScope.pause(time.toNanos());
      return compilation.getTotalCompilationTime() - before;
    }

    private static String command(String name, String... arguments) throws JMException {
      return String.valueOf(
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  name,
                  new Object[] {arguments},
                  new String[] {String[].class.getName()}));
    }
  }
}
