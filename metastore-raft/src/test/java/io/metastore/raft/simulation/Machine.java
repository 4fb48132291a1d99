package io.metastore.raft.simulation;

import org.jspecify.annotations.Nullable;

/**
 * Simulated process: tasks that stop together, and their clock. Belongs to the simulation's thread.
 */
final class Machine {
  final String name;
  // Monotonic clocks of two processes have nothing in common.
  final long clockOffset;
  // Null on the machine of a client.
  @Nullable Member member;

  boolean dead;
  long pausedUntil;

  Machine(String name, long clockOffset) {
    this.name = name;
    this.clockOffset = clockOffset;
  }

  /** Ends the process without a last word, as {@code kill -9} does. */
  void kill() {
    dead = true;
  }

  @Override
  public String toString() {
    return name;
  }
}
