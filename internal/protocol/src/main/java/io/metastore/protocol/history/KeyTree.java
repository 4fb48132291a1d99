package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Page of the children of a prefix, as if {@code /} separated folders. Immutable.
 *
 * @param revision the revision of the page; read the next pages at it
 * @param children the children in key order
 * @param keys the number of keys under the prefix, from the start of this page on
 * @param next the key at which the next page begins; empty if this page is the last one
 */
public record KeyTree(long revision, List<Child> children, long keys, Optional<Bytes> next) {
  private static final int READ_KEYS = 100;
  private static final Bytes ZERO = Bytes.copyOf(new byte[] {0});

  /** Copies the list. */
  public KeyTree {
    children = List.copyOf(children);
  }

  /**
   * Key without a {@code /} after the prefix, or a folder.
   *
   * @param path the whole key; for a folder, its prefix with the final {@code /}
   * @param keys the number of keys in a folder, at any depth; 1 for a key
   * @param entry the key without its value; empty for a folder
   */
  public record Child(Bytes path, long keys, Optional<KeyValue> entry) {
    /** Returns true for a folder. */
    public boolean isFolder() {
      return entry.isEmpty();
    }
  }

  /**
   * Reads a page. It takes at most one request for each child and one more, however many keys the
   * folders have.
   *
   * @param prefix any bytes: {@code /a} has the children {@code /a}, {@code /a/} and {@code /app/}
   * @param from the {@link #next} of the page before; empty bytes for the first page
   * @param revision the revision to read at, 0 for the current one
   * @param limit largest number of children, at least 1
   */
  public static KeyTree read(Metastore store, Bytes prefix, Bytes from, long revision, int limit) {
    return readBy(store::range, prefix, from, revision, limit);
  }

  /** Reads a page like {@link #read}, by a function that may show only some of the keys. */
  public static KeyTree readBy(
      Function<Range, RangeResult> reader, Bytes prefix, Bytes from, long revision, int limit) {
    if (limit < 1 || !(from.isEmpty() || from.startsWith(prefix))) {
      throw new IllegalArgumentException(
          ("limit must be at least 1 and from must begin with the prefix: limit %d, from"
                  + " %s, prefix %s")
              .formatted(limit, from, prefix));
    }
    // Each read counts the keys from its start to the end of the prefix. A folder that goes beyond
    // a read is skipped: with 900 keys from /a/ on and 40 from /a0 on, /a/ has 860.
    RangeResult read = reader.apply(rest(prefix, from.isEmpty() ? prefix : from).at(revision));
    long at = revision == 0 ? read.revision() : revision;
    long total = read.count();
    List<Child> children = new ArrayList<>();
    int index = 0;
    while (index < read.entries().size()) {
      KeyValue entry = read.entries().get(index);
      if (children.size() == limit) {
        return new KeyTree(at, children, total, Optional.of(entry.key()));
      }
      long remaining = read.count() - index;
      Optional<Bytes> folder = folder(prefix, entry.key());
      do {
        index++;
      } while (folder.isPresent()
          && index < read.entries().size()
          && read.entries().get(index).key().startsWith(folder.get()));
      if (index == read.entries().size() && read.more()) {
        Bytes start = folder.map(KeyTree::after).orElseGet(() -> entry.key().concat(ZERO));
        read = reader.apply(rest(prefix, start).at(at));
        index = 0;
      }
      children.add(
          folder.isPresent()
              ? new Child(folder.get(), remaining - (read.count() - index), Optional.empty())
              : new Child(entry.key(), 1, Optional.of(entry)));
    }
    return new KeyTree(at, children, total, Optional.empty());
  }

  private static Range rest(Bytes prefix, Bytes start) {
    Keys keys =
        Keys.prefix(prefix) instanceof Keys.Between all
            ? new Keys.Between(start, all.to())
            : new Keys.From(start);
    return Range.of(keys).keysOnly().limit(READ_KEYS);
  }

  private static Optional<Bytes> folder(Bytes prefix, Bytes key) {
    ByteBuffer bytes = key.asByteBuffer();
    for (int i = prefix.size(); i < key.size(); i++) {
      if (bytes.get(i) == '/') {
        return Optional.of(Bytes.copyOf(bytes.limit(i + 1)));
      }
    }
    return Optional.empty();
  }

  /** Returns the first key after all keys of a folder. */
  private static Bytes after(Bytes folder) {
    return ((Keys.Between) Keys.prefix(folder)).to();
  }
}
