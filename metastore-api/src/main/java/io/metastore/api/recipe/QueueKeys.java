package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.RangeResult;
import io.metastore.api.host.Arguments;
import java.util.List;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the keys of a queue's contenders from other keys below the same prefix, such as those of a
 * longer name. A contender's key ends in the id of its lease, in hexadecimal. That is so in etcd's
 * clients, and in all releases of MetaStore.
 *
 * @param prefix the name of the queue, with a slash
 * @param form what may stand between the prefix and the id
 */
record QueueKeys(Bytes prefix, Form form) {
  /**
   * A put by hand takes a key off its lease, but its holder still relies on it. Such a key counts
   * if its id is as long as those that a store chooses. A time in milliseconds is not.
   */
  private static final Pattern CHOSEN_ID = Pattern.compile(".{14,}|(?=.*[a-f]).{10,}");

  /** Form of the keys behind the prefix. */
  enum Form {
    /** Only the id. */
    PLAIN(""),
    /** The id, also below a side of a read-write lock, which excludes the lock of its name. */
    LOCK("(?:write/|read/(?:[0-9]+/)?)?");

    private final Pattern pattern;

    Form(String folders) {
      pattern = Pattern.compile(folders + "(-?[0-9a-f]{1,16})");
    }
  }

  static QueueKeys of(String name, Form form) {
    return new QueueKeys(Bytes.of(Arguments.present(name, "name") + "/"), form);
  }

  /** Selects all keys below the prefix. */
  Keys all() {
    return Keys.prefix(prefix);
  }

  /** Returns true if an entry below the prefix is that of a contender. */
  boolean isContender(KeyValue entry) {
    Bytes rest = Bytes.copyOf(entry.key().asByteBuffer().position(prefix.size()));
    Matcher key = form.pattern.matcher(rest.utf8());
    if (!key.matches()) {
      return false;
    }
    String id = key.group(1);
    boolean onItsLease = entry.lease() != 0 && id.equals(Long.toString(entry.lease(), 16));
    return onItsLease || (entry.version() > 1 && CHOSEN_ID.matcher(id).matches());
  }

  /** Returns the contenders among some entries, in the same order. */
  List<KeyValue> contenders(List<KeyValue> entries) {
    return entries.stream().filter(this::isContender).toList();
  }

  /**
   * Returns the first contenders of a sorted read. While other keys crowd them out, it reads again
   * with a higher limit.
   *
   * @param first the result of the read, with the wanted number as its limit
   * @param again reads with the given limit
   */
  RangeResult first(int wanted, RangeResult first, LongFunction<RangeResult> again) {
    RangeResult read = first;
    while (true) {
      List<KeyValue> found = contenders(read.entries());
      if (found.size() >= wanted || !read.more()) {
        List<KeyValue> kept = found.subList(0, Math.min(wanted, found.size()));
        return new RangeResult(read.revision(), kept, false, kept.size());
      }
      read = again.apply(32L * read.entries().size());
    }
  }
}
