package recipes;

/** One of the three members of a product, with the calls that are measured. Thread-safe. */
interface Member {
  /** Call that one thread repeats. */
  interface Call {
    void run() throws Exception;
  }

  /** Returns a call that overwrites a key. */
  Call put(String key, byte[] value) throws Exception;

  /** Returns a call that takes a lock, runs an action and releases the lock. */
  Call lock(String name, Runnable action);

  /** Returns a call that adds one to a counter. */
  Call increment(String name);

  /** Returns the number of a counter. */
  long count(String name) throws Exception;

  /** Returns a call that adds an item to a work queue. */
  default Call offer(String queue, byte[] value) throws Exception {
    throw new UnsupportedOperationException("the product has no durable work queue");
  }

  /** Starts a worker that runs a task for each item, and then removes the item. */
  default AutoCloseable worker(String queue, Call task) throws Exception {
    throw new UnsupportedOperationException("the product has no durable work queue");
  }
}
