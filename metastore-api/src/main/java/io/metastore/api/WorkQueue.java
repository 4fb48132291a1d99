package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.Optional;

/**
 * Queue of items that workers take and acknowledge. An item stays in the store until it is
 * acknowledged, and has one worker at a time. Thread-safe.
 *
 * <pre>{@code
 * WorkQueue<Job> jobs = store.queue("/jobs", codec);
 * jobs.offer(job);
 *
 * try (WorkQueue.Item<Job> item = jobs.take()) {
 *   run(item.value());
 *   item.acknowledge();
 * }
 * }</pre>
 *
 * <p>If a worker dies or is cut off from the store, its item returns to the queue after the
 * {@linkplain #withTtl TTL}. So an item may be worked on several times, but only one
 * acknowledgement succeeds. A {@link Transaction} can offer and acknowledge items with its other
 * writes.
 *
 * <p>Items are ordered by the time of their offers, on the clocks of the offering programs. The
 * workers of one store take the oldest item. Workers of several stores choose among the oldest
 * items, so that they seldom compete.
 *
 * @param <T> type of the values
 */
public interface WorkQueue<T> {
  /**
   * Item that a worker has taken. Thread-safe.
   *
   * @param <T> type of the value
   */
  interface Item<T> extends AutoCloseable {
    /**
     * Decodes the value.
     *
     * @throws RefusedException with {@link ErrorCode#UNDECODABLE_VALUE} if that fails. The item can
     *     still be acknowledged
     */
    T value();

    /**
     * Removes the item from the queue for good.
     *
     * @throws RefusedException with {@link ErrorCode#CONDITION_FAILED} if the item has returned to
     *     the queue, or was acknowledged before
     */
    void acknowledge();

    /** Returns the item to its place in the queue, unless it is acknowledged. */
    @Override
    void close();
  }

  /**
   * Adds an item.
   *
   * @throws UnknownOutcomeException if the item was added once or not at all
   */
  void offer(T value);

  /** Waits for an item, also through an outage of the store. The caller must close the item. */
  Item<T> take() throws InterruptedException;

  /**
   * Like {@link #take}, for a limited time. Empty if no item was free at the end of that time.
   * Throws if the store does not answer then.
   */
  Optional<Item<T>> poll(Duration timeout) throws InterruptedException;

  /** Returns the number of items that are not acknowledged, with those that workers have. */
  long size();

  /** Returns the same queue with another TTL than 10 seconds for the items that it takes. */
  @CheckReturnValue
  WorkQueue<T> withTtl(Duration ttl);
}
