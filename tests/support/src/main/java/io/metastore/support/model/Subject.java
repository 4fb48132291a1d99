package io.metastore.support.model;

import java.util.List;

/**
 * Implementation under test: a single member with a log, which is empty at first. Acknowledged
 * commands are in its log and survive a crash. Used by one thread.
 */
public interface Subject extends AutoCloseable {
  /** Settings of a subject that affect its answers. */
  record Limits(int txnOpsMax, long leaseTtlMin) {}

  /**
   * Executes writing commands in order, all in one drain of the log.
   *
   * @return an answer for each command. The drain may end early, but has at least one command
   */
  List<Answer> write(List<Command> drain);

  /** Executes a reading command. */
  Answer read(Command command);

  /**
   * Returns the events that a watcher of all keys has received since the last call, with the
   * previous state of each key. After a crash the watcher resumes after its last event.
   */
  List<KeyChange> receivedEvents();

  /** Flushes the engine, so that all writes so far are durable outside the log. */
  void flush();

  /** Crashes and restarts. The engine may lose everything since the last flush. */
  void crash();

  /** Stops and starts the subject in an orderly way. */
  void restart();

  /**
   * Runs one step of the removal of compacted data, which reads {@code changesMax} changes at most.
   */
  void purge(int changesMax);

  /** Checks state that the API does not show; throws an {@link AssertionError} if it is wrong. */
  void verify(Model model);

  @Override
  void close();
}
