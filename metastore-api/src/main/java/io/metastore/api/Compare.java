package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;
import java.util.function.Function;

/**
 * Condition of a {@link Txn} on an attribute of one key or of a range of keys, for example {@code
 * Compare.version("a").equalTo(3L)}.
 *
 * <p>For a range, the condition must hold for every key in it. An absent key, and a range without
 * keys, have the value 0 for every numeric attribute; a comparison of values does not hold for
 * them.
 *
 * @param keys the keys to look at
 * @param relation the relation that must hold between the key's attribute and the operand
 * @param operand the attribute, with the value to compare it with
 * @param absolute true if the keys are those of the whole store, so that a namespace adds no
 *     prefix. The conditions of locks and leaderships are absolute, and so hold in every view of
 *     the store
 */
@CheckReturnValue
public record Compare(Keys keys, Relation relation, Operand operand, boolean absolute) {
  /** Creates a condition on the keys of the store or namespace that gets it. */
  public Compare(Keys keys, Relation relation, Operand operand) {
    this(keys, relation, operand, false);
  }

  /** Relation between a key's attribute (left) and the operand (right). */
  public enum Relation {
    /** The attribute equals the operand. */
    EQUAL,
    /** The attribute differs from the operand. */
    NOT_EQUAL,
    /** The attribute is less than the operand. */
    LESS,
    /** The attribute is greater than the operand. */
    GREATER
  }

  /** Attribute of a key together with the value to compare it with. */
  public sealed interface Operand {
    /**
     * Number of puts since the key was created, starting at 1.
     *
     * @param version the number to compare with; 0 is the version of an absent key
     */
    record Version(long version) implements Operand {}

    /**
     * Revision in which the key was created.
     *
     * @param revision the revision to compare with; 0 is the one of an absent key
     */
    record CreateRevision(long revision) implements Operand {}

    /**
     * Revision of the last put of the key.
     *
     * @param revision the revision to compare with; 0 is the one of an absent key
     */
    record ModRevision(long revision) implements Operand {}

    /**
     * Value of the key. No comparison of values holds for an absent key, not even {@link
     * Relation#NOT_EQUAL}.
     *
     * @param value the value to compare with, in the order of {@link Bytes}
     */
    record Value(Bytes value) implements Operand {}

    /**
     * Lease that the key is attached to.
     *
     * @param id the lease id to compare with; 0 stands for no lease
     */
    record LeaseId(long id) implements Operand {}
  }

  /**
   * Half of a condition: the attribute of some keys. Its methods add the relation and the value to
   * compare with.
   *
   * @param <T> type of the attribute
   */
  public static final class Attribute<T> {
    private final Keys keys;
    private final Function<T, Operand> operand;

    private Attribute(Keys keys, Function<T, Operand> operand) {
      this.keys = keys;
      this.operand = operand;
    }

    /** Returns a condition that holds if the attribute equals {@code other}. */
    public Compare equalTo(T other) {
      return is(Relation.EQUAL, other);
    }

    /** Returns a condition that holds if the attribute differs from {@code other}. */
    public Compare notEqualTo(T other) {
      return is(Relation.NOT_EQUAL, other);
    }

    /** Returns a condition that holds if the attribute is less than {@code other}. */
    public Compare lessThan(T other) {
      return is(Relation.LESS, other);
    }

    /** Returns a condition that holds if the attribute is greater than {@code other}. */
    public Compare greaterThan(T other) {
      return is(Relation.GREATER, other);
    }

    private Compare is(Relation relation, T other) {
      return new Compare(keys, relation, operand.apply(other));
    }
  }

  /** Returns a condition that holds if the key exists. */
  public static Compare exists(Bytes key) {
    return createRevision(Keys.one(key)).greaterThan(0L);
  }

  /** Returns a condition that holds if the key exists. */
  public static Compare exists(String key) {
    return exists(Bytes.of(key));
  }

  /** Returns a condition that holds if the key does not exist. */
  public static Compare missing(Bytes key) {
    return createRevision(Keys.one(key)).equalTo(0L);
  }

  /** Returns a condition that holds if the key does not exist. */
  public static Compare missing(String key) {
    return missing(Bytes.of(key));
  }

  /** Compares the value of a key. */
  public static Attribute<Bytes> value(Bytes key) {
    return value(Keys.one(key));
  }

  /** Compares the value of each of these keys. */
  public static Attribute<Bytes> value(Keys keys) {
    return new Attribute<>(keys, Operand.Value::new);
  }

  /** Compares the value of a key with a text in UTF-8. */
  public static Attribute<String> value(String key) {
    return new Attribute<>(Keys.one(key), text -> new Operand.Value(Bytes.of(text)));
  }

  /** Compares the version of each of these keys: the number of puts since its creation. */
  public static Attribute<Long> version(Keys keys) {
    return new Attribute<>(keys, Operand.Version::new);
  }

  /** Compares the version of a key: the number of puts since its creation. */
  public static Attribute<Long> version(String key) {
    return version(Keys.one(key));
  }

  /** Compares the revision in which each of these keys was created. */
  public static Attribute<Long> createRevision(Keys keys) {
    return new Attribute<>(keys, Operand.CreateRevision::new);
  }

  /** Compares the revision of the last put of each of these keys. */
  public static Attribute<Long> modRevision(Keys keys) {
    return new Attribute<>(keys, Operand.ModRevision::new);
  }

  /** Compares the revision of the last put of a key. */
  public static Attribute<Long> modRevision(String key) {
    return modRevision(Keys.one(key));
  }

  /** Compares the id of the lease that each of these keys is attached to; 0 for none. */
  public static Attribute<Long> lease(Keys keys) {
    return new Attribute<>(keys, Operand.LeaseId::new);
  }
}
