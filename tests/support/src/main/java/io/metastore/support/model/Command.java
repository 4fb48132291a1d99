package io.metastore.support.model;

import java.util.List;

/** Request of a client. */
public sealed interface Command {
  /** Request that is also valid inside a transaction. */
  sealed interface Operation extends Command {}

  /** Sort order of a range. */
  enum Order {
    /** The stored order: by key. */
    NONE,
    /** Ascending. */
    ASCEND,
    /** Descending. */
    DESCEND
  }

  /** Property of a key by which a range is sorted, or which a compare tests. */
  enum Target {
    /** The key itself. */
    KEY,
    /** The number of puts since the key was created. */
    VERSION,
    /** The revision at which the key was created. */
    CREATE,
    /** The revision of the last put. */
    MOD,
    /** The value. */
    VALUE,
    /** The lease that the key is attached to. */
    LEASE
  }

  /** Condition of a compare. */
  enum Result {
    /** The target equals the given value. */
    EQUAL,
    /** The target is greater than the given value. */
    GREATER,
    /** The target is less than the given value. */
    LESS,
    /** The target differs from the given value. */
    NOT_EQUAL
  }

  /**
   * Sort order and target of a range.
   *
   * @param target not {@link Target#LEASE}
   */
  record Sort(Order order, Target target) {}

  /** Inclusive bounds on the revisions of keys; 0 for no bound. */
  record Filter(long minMod, long maxMod, long minCreate, long maxCreate) {
    static final Filter NONE = new Filter(0, 0, 0, 0);
  }

  /** Parts of a range's answer: keys without values, or no keys but only their number. */
  record Fetch(boolean keysOnly, boolean countOnly) {
    static final Fetch ALL = new Fetch(false, false);
  }

  /**
   * Request to read keys.
   *
   * @param revision 0 or less for the newest
   * @param limit 0 or less for no limit
   * @param fetch the requested parts of the answer
   */
  record Range(
      KeyInterval keys,
      long revision,
      long limit,
      Sort sort,
      Filter filter,
      Fetch fetch,
      boolean serializable)
      implements Operation {

    /** Returns a plain read of keys at a revision. */
    public static Range at(KeyInterval keys, long revision) {
      return new Range(
          keys, revision, 0, new Sort(Order.NONE, Target.KEY), Filter.NONE, Fetch.ALL, false);
    }
  }

  /** Request to write a key. */
  record Put(
      String key,
      String value,
      long lease,
      boolean prevKv,
      boolean ignoreValue,
      boolean ignoreLease)
      implements Operation {}

  /** Request to delete keys. */
  record Delete(KeyInterval keys, boolean prevKv) implements Operation {}

  /**
   * Condition of a transaction.
   *
   * @param target not {@link Target#KEY}
   * @param number the number to compare with, for all targets except the value
   * @param value the value to compare with, for the target value
   */
  record Compare(KeyInterval keys, Target target, Result result, long number, String value) {}

  /** Transaction that executes one of two branches. */
  record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
      implements Operation {
    /** Copies the lists. */
    public Txn {
      compares = List.copyOf(compares);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    /** Returns whether both branches, and all nested transactions, have ranges only. */
    public boolean isReadOnly() {
      return success.stream().allMatch(Txn::onlyReads) && failure.stream().allMatch(Txn::onlyReads);
    }

    private static boolean onlyReads(Operation op) {
      return op instanceof Range || (op instanceof Txn nested && nested.isReadOnly());
    }
  }

  /** Request to read keys as a stream; the answer has all keys of the stream. */
  record Stream(Range range) implements Command {}

  /**
   * Request for the hash of the history up to a revision.
   *
   * @param revision 0 or less for the newest
   */
  record HashAt(long revision) implements Command {}

  /** Kind of an alarm. */
  enum AlarmKind {
    /** The store has reached its quota. */
    NOSPACE,
    /** The data of the members differs. */
    CORRUPT
  }

  /** Alarm of a member. */
  record Alarm(AlarmKind kind, long member) {}

  /** Request to raise an alarm. */
  record Raise(Alarm alarm) implements Command {}

  /** Request to disarm an alarm, which need not be raised. */
  record Disarm(Alarm alarm) implements Command {}

  /** Request for all alarms. */
  record AllAlarms() implements Command {}

  /** Request to compact the history below a revision. */
  record Compact(long revision) implements Command {}

  /**
   * Request to grant a lease.
   *
   * @param id not 0
   * @param ttl in seconds
   */
  record Grant(long id, long ttl) implements Command {}

  /** Request to revoke a lease, which deletes its keys. */
  record Revoke(long id) implements Command {}

  /** Request for a lease's TTL and keys. */
  record LeaseKeys(long id) implements Command {}

  /** Request for the ids of all leases. */
  record AllLeases() implements Command {}

  /**
   * Request for all events from a revision until now, as a watch receives them.
   *
   * @param from the first revision, at least 1
   * @param prevKv whether events have the previous state of the key
   * @param puts whether the watch receives puts
   * @param deletes whether the watch receives deletes
   */
  record Watch(KeyInterval keys, long from, boolean prevKv, boolean puts, boolean deletes)
      implements Command {}
}
