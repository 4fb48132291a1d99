package io.metastore.testkit.network;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Current fault of a link, which decides when bytes may pass. Thread-safe. */
final class FaultState {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  // Written under the lock.
  private volatile LinkFault fault = new LinkFault.None();
  // Guarded by the lock.
  private boolean holding;

  void holdNewConnections(boolean hold) {
    lock.lock();
    try {
      holding = hold;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void set(LinkFault change) {
    lock.lock();
    try {
      fault = change;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  boolean isCut() {
    return fault instanceof LinkFault.Cut;
  }

  /** Waits until a new connection may pass. */
  void awaitConnection() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (holding) {
        changed.await();
      }
    } finally {
      lock.unlock();
    }
    long now = System.nanoTime();
    for (Direction direction : Direction.values()) {
      awaitPassage(direction, now);
    }
  }

  /** Waits until bytes that arrived at the given time may pass. */
  void awaitPassage(Direction direction, long arrivedNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (true) {
        switch (fault) {
          case LinkFault.None none -> {
            return;
          }
          case LinkFault.Delay delay -> {
            long left = arrivedNanos + delay.by().toNanos() - System.nanoTime();
            if (left <= 0) {
              return;
            }
            var _ = changed.awaitNanos(left);
          }
          case LinkFault.Silence silence -> changed.await();
          case LinkFault.OneWay oneWay -> {
            if (oneWay.lost() != direction) {
              return;
            }
            changed.await();
          }
          // The reset of the connection interrupts this thread soon.
          case LinkFault.Cut cut -> {
            var _ = changed.await(1, TimeUnit.SECONDS);
          }
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
