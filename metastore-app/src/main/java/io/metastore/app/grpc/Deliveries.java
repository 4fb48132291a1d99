package io.metastore.app.grpc;

import io.metastore.api.memory.MemoryPool;
import io.metastore.app.http.UnsentReplies;
import io.metastore.core.task.TaskScope;
import java.util.concurrent.Executor;

/** Memory and threads that the responses of all unary methods share. Thread-safe. */
record Deliveries(UnsentReplies unsent, TaskScope transfers) implements AutoCloseable {
  Deliveries(MemoryPool unsent, Executor later) {
    this(new UnsentReplies(unsent, later), TaskScope.openIndependent("large-replies"));
  }

  /** Ends the running transfers. */
  @Override
  public void close() {
    transfers.close();
  }
}
