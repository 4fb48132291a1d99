package io.metastore.raft.log;

import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Ticket;

/** Ticket that runs an action when its call leaves a queue. */
public record RecordingTicket(Flow flow, boolean hasLeft, Runnable served) implements Ticket {
  @Override
  public void waited(long nanos) {
    served.run();
  }
}
