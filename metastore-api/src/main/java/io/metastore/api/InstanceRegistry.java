package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Registry of the live instances of a service. Each instance has the key {@code name + "/" + id} on
 * a lease. A slash in an id is stored as {@code %2F}, because deeper keys belong to the registries
 * of longer names. An instance that dies or is cut off disappears after the TTL, by default 10
 * seconds.
 *
 * <pre>{@code
 * InstanceRegistry registry = store.registry("/services/billing");
 * try (InstanceRegistry.Registration me = registry.register("host-1", "10.0.0.1:8080")) {
 *   registry.instances().forEach((id, address) -> ...);
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public abstract class InstanceRegistry {

  /** For MetaStore's own implementation. */
  protected InstanceRegistry() {}

  /**
   * Returns the same registry with another TTL for new registrations, rounded up to seconds.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public abstract InstanceRegistry withTtl(Duration ttl);

  /**
   * Registers an instance, and keeps it registered until the result or the store is closed. After a
   * lost lease or a deleted key, the instance registers again as soon as the store answers.
   *
   * <p>A registration replaces an earlier one with the same id, so a restarted instance need not
   * wait. To change the value, register again and then close the earlier registration.
   *
   * @param value text for other clients, for example an address
   * @throws IllegalArgumentException if the id is empty
   */
  public abstract Registration register(String id, String value);

  /**
   * Registers an instance with further keys, which disappear and return together with it. See
   * {@link #register(String, String)}.
   *
   * @param furtherKeys gets each new lease of the instance, and puts the further keys on it. It
   *     runs before the instance's own key is written, and before the former lease is closed. The
   *     first call is on the calling thread, later calls are on the registration's thread. If a
   *     later call throws, it is repeated with another lease
   */
  public abstract Registration register(String id, String value, Consumer<Lease> furtherKeys);

  /**
   * Like {@link #register(String, String)}, but does not throw if the store fails or refuses the
   * first attempt. The attempts then continue in the background, and {@link
   * Registration#isRegistered()} is false until one succeeds. This suits a program that may start
   * before its cluster has a quorum.
   */
  public abstract Registration registerOrRetry(String id, String value);

  /**
   * Like {@link #registerOrRetry(String, String)}, with the further keys of {@link
   * #register(String, String, Consumer)}.
   */
  public abstract Registration registerOrRetry(
      String id, String value, Consumer<Lease> furtherKeys);

  /** Reads the values of the live instances, by their ids. */
  public abstract SortedMap<String, String> instances();

  /** Opens a cache of the instances' keys, for frequent reads and for listeners. */
  public abstract PrefixCache cache();

  /** Registration of one instance. Thread-safe. */
  public abstract static class Registration implements AutoCloseable {

    /** For MetaStore's own implementation. */
    protected Registration() {}

    /** Returns the key of the instance. */
    public abstract Bytes key();

    /** Returns false while the key is missing or may be missing, and after {@link #close()}. */
    public abstract boolean isRegistered();

    /**
     * Removes the instance. If the store cannot be reached, the removal is repeated in the
     * background. A running call of {@code furtherKeys} is interrupted, and awaited for up to five
     * seconds unless it is the caller. Closing twice is harmless.
     */
    @Override
    public abstract void close();
  }
}
