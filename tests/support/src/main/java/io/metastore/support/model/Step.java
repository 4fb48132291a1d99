package io.metastore.support.model;

import java.util.List;

/** Step of a program. */
sealed interface Step {
  /** Step that executes commands in one drain of the log. */
  record Write(List<Command> drain) implements Step {}

  /** Step that executes a read. */
  record Read(Command command) implements Step {}

  /** Step that flushes the engine. */
  record Flush() implements Step {}

  /** Step that crashes and restarts the subject. */
  record Crash() implements Step {}

  /** Step that stops and starts the subject in an orderly way. */
  record Restart() implements Step {}

  /** Step that removes some of the compacted data. */
  record Purge(int changesMax) implements Step {}
}
