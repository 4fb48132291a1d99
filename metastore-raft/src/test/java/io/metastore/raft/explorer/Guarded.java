package io.metastore.raft.explorer;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Lock that runs code. No code of the product may run under it, because that may be paused. */
final class Guarded {
  private final ReentrantLock lock = new ReentrantLock();

  void run(Runnable code) {
    lock.lock();
    try {
      code.run();
    } finally {
      lock.unlock();
    }
  }

  <T> T get(Supplier<T> code) {
    lock.lock();
    try {
      return code.get();
    } finally {
      lock.unlock();
    }
  }
}
