package io.metastore.raft.ratis;

import io.metastore.api.host.TaskErrors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ExitUtils;

/**
 * Thread group of a Ratis server. It reports each thread that an exception ends, because a member
 * without that thread would neither work nor stop.
 */
final class RatisThreads extends ThreadGroup {
  private final Consumer<Throwable> ended;

  RatisThreads(String name, BiConsumer<Thread, Throwable> ended) {
    super(name);
    this.ended = failure -> ended.accept(Thread.currentThread(), failure);
  }

  /** Settings of Ratis for the whole process. The JVM makes them once, when it loads this class. */
  private static final class ProcessSettings {
    static {
      Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
      ExitUtils.disableSystemExit();
      // Ratis replaces the handler when its class is first used. Two members that both put back
      // what they had found could leave that of Ratis.
      Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    static void load() {}
  }

  /**
   * Keeps Ratis from ending the process, and from replacing the process's handler for uncaught
   * exceptions. Both belong to the program that the member runs in.
   */
  static void disableProcessHandlers() {
    ProcessSettings.load();
  }

  /** Also reports the end of a log's threads, which are not in this group. */
  void watch(RaftLog log) {
    PrivateAccess.evictionThread(log).setUncaughtExceptionHandler(this);
    Throwable failure = new IllegalStateException("the writer of the log has failed");
    PrivateAccess.onWriterFailure(log, () -> TaskErrors.handle(failure, ended));
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    TaskErrors.handle(failure, ended);
  }
}
