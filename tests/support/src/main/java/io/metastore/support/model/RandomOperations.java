package io.metastore.support.model;

import io.metastore.support.model.Command.Compare;
import io.metastore.support.model.Command.Delete;
import io.metastore.support.model.Command.Fetch;
import io.metastore.support.model.Command.Filter;
import io.metastore.support.model.Command.Operation;
import io.metastore.support.model.Command.Order;
import io.metastore.support.model.Command.Put;
import io.metastore.support.model.Command.Range;
import io.metastore.support.model.Command.Result;
import io.metastore.support.model.Command.Sort;
import io.metastore.support.model.Command.Target;
import io.metastore.support.model.Command.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Generator of random operations. It uses so few keys that most operations find an existing one;
 * some operations are invalid and must be refused.
 */
final class RandomOperations {
  // Keys that are prefixes of each other, and bytes that are special in ranges or in encodings.
  private static final List<String> KEYS =
      List.of(
          "a", "ab", "a\0", "a\0\0", "a\0\1", "b", "b\u00ff", "b\u00ff\u00ff", "c", "\0", "\u0080");

  /** A store may keep large values apart. These have one length, and only one compresses. */
  private static final List<String> VALUES =
      List.of(
          "v0",
          "v1",
          "v2",
          "v3",
          "v4".repeat(2500),
          new Random(0)
              .ints(5000, 'a', 'z')
              .mapToObj(Character::toString)
              .collect(Collectors.joining()));

  private static final List<Long> LEASES = List.of(1L, 2L, 3L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
  private static final List<Target> RANGE_TARGETS =
      List.of(Target.KEY, Target.VERSION, Target.CREATE, Target.MOD, Target.VALUE);
  private static final List<Target> COMPARE_TARGETS =
      List.of(Target.VERSION, Target.CREATE, Target.MOD, Target.VALUE, Target.LEASE);
  private static final int DEPTH_MAX = 3;

  private final RandomGenerator random;
  private final Model model;

  RandomOperations(RandomGenerator random, Model model) {
    this.random = random;
    this.model = model;
  }

  /** Returns true once in {@code n} calls on average. */
  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private static <T> T randomOf(List<T> values, RandomGenerator random) {
    return values.get(random.nextInt(values.size()));
  }

  private String key() {
    return oneIn(100) ? "" : randomOf(KEYS, random);
  }

  private KeyInterval keys() {
    String key = key();
    return switch (random.nextInt(12)) {
      // Some of these ends are not above the key.
      case 0, 1, 2 -> new KeyInterval(key, randomOf(KEYS, random));
      case 3 -> new KeyInterval(key, KeyInterval.NO_END);
      case 4 -> KeyInterval.all();
      default -> KeyInterval.of(key);
    };
  }

  /** Returns keys that are valid for a watch. */
  KeyInterval keysForWatch() {
    KeyInterval keys = keys();
    boolean empty =
        !keys.end().isEmpty()
            && !keys.end().equals(KeyInterval.NO_END)
            && keys.end().compareTo(keys.key()) <= 0;
    return keys.key().isEmpty() || empty ? KeyInterval.all() : keys;
  }

  private String value() {
    return oneIn(40)
        ? "x".repeat(random.nextInt(400))
        : oneIn(6) ? "" : VALUES.get(random.nextInt(VALUES.size()));
  }

  /** Returns the id of a lease, which may or may not exist. */
  long lease() {
    return randomOf(LEASES, random);
  }

  Put put() {
    boolean ignoreValue = oneIn(12);
    boolean ignoreLease = oneIn(12);
    return new Put(
        key(),
        ignoreValue && !oneIn(6) ? "" : value(),
        (ignoreLease && !oneIn(6)) || !oneIn(3) ? 0 : lease(),
        oneIn(2),
        ignoreValue,
        ignoreLease);
  }

  Delete delete() {
    return new Delete(keys(), oneIn(2));
  }

  Range range() {
    long limit = oneIn(3) ? random.nextInt(1, 6) : oneIn(20) ? Long.MAX_VALUE : oneIn(20) ? -1 : 0;
    Sort sort =
        oneIn(2)
            ? new Sort(Order.NONE, Target.KEY)
            : new Sort(randomOf(List.of(Order.values()), random), randomOf(RANGE_TARGETS, random));
    return new Range(
        keys(),
        revisionToRead(),
        limit,
        sort,
        oneIn(4) ? filter() : Filter.NONE,
        new Fetch(oneIn(6), oneIn(8)),
        oneIn(4));
  }

  /** Mostly a single bound, so that some keys pass the filter. */
  private Filter filter() {
    return switch (random.nextInt(5)) {
      case 0 -> new Filter(bound(), 0, 0, 0);
      case 1 -> new Filter(0, bound(), 0, 0);
      case 2 -> new Filter(0, 0, bound(), 0);
      case 3 -> new Filter(0, 0, 0, bound());
      default -> new Filter(bound(), bound(), bound(), bound());
    };
  }

  /** Mostly the revision of a live key, as a filter's bound is its critical case. */
  private long bound() {
    List<KeyState> keys = List.copyOf(model.keys(model.revision()).values());
    if (keys.isEmpty() || oneIn(5)) {
      return recent();
    }
    KeyState key = randomOf(keys, random);
    return oneIn(2) ? key.mod() : key.create();
  }

  /** Returns mostly 0 for the newest revision, else an older, compacted, future or negative one. */
  long revisionToRead() {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5 -> recent();
      case 6 -> model.revision() + random.nextInt(3);
      case 7 -> random.nextLong(model.oldest() + 1);
      case 8 -> random.nextInt(-2, 0);
      default -> 0;
    };
  }

  private long recent() {
    long back = Math.min(model.revision() - model.oldest(), oneIn(4) ? 1000 : 10);
    return model.revision() - random.nextLong(back + 1);
  }

  /** Returns a transaction that is not read-only. */
  Txn writingTxn() {
    Txn txn = txn(1, false);
    List<Operation> success = new ArrayList<>(txn.success());
    if (txn.isReadOnly()) {
      success.add(put());
    }
    return new Txn(txn.compares(), success, txn.failure());
  }

  /** Returns a transaction with ranges only. */
  Txn readingTxn() {
    return txn(DEPTH_MAX, true);
  }

  private Txn txn(int depth, boolean readOnly) {
    List<Compare> compares = new ArrayList<>();
    for (int i = random.nextInt(4) - 1; i > 0; i--) {
      compares.add(compare());
    }
    return new Txn(
        compares,
        operations(random.nextInt(5), depth, readOnly),
        operations(random.nextInt(4), depth, readOnly));
  }

  private List<Operation> operations(int count, int depth, boolean readOnly) {
    List<Operation> operations = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int kind = random.nextInt(20);
      if (kind < 6 || readOnly) {
        operations.add(range());
      } else if (kind < 10 && depth < DEPTH_MAX) {
        operations.add(txn(depth + 1, false));
      } else {
        operations.add(kind < 16 ? put() : delete());
      }
    }
    return operations;
  }

  private Compare compare() {
    Target target = randomOf(COMPARE_TARGETS, random);
    long number =
        switch (target) {
          case VERSION -> random.nextInt(4);
          case LEASE -> oneIn(2) ? 0 : lease();
          default -> oneIn(4) ? 0 : recent();
        };
    return new Compare(keys(), target, randomOf(List.of(Result.values()), random), number, value());
  }
}
