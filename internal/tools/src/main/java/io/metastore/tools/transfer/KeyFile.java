package io.metastore.tools.transfer;

import io.metastore.api.Bytes;
import io.metastore.backup.snapshot.Packers;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * File of keys that can be read several times: to check it, and then to write its keys. A mistake
 * is a {@link CommandFailure} that names the line.
 *
 * @param file the open file, which the caller closes
 * @param name its name in messages
 * @param prefix bytes that are put before each key
 * @param entryBytesMax largest size of a key and its value together
 */
public record KeyFile(
    FileChannel file,
    String name,
    KeyFileFormat format,
    Base64Fields encoding,
    Bytes prefix,
    int entryBytesMax) {
  /** A byte takes at most so many characters, as an escape of JSON. */
  private static final int CHARS_PER_BYTE_MAX = 6;

  private static final int BBOLT_MAGIC = 0xEDDA0CED;

  /**
   * Key with its value.
   *
   * @param line the line at which it begins, from 1
   * @param leased true if the key had a lease where it was exported
   * @param valueOmitted true if the entry lacks the field, as etcd's does for an empty value
   * @param remark what the user should know about it; empty for nothing
   */
  public record Entry(
      Bytes key, Bytes value, long line, boolean leased, boolean valueOmitted, String remark) {}

  /** Returns JSON for a file that begins with a bracket or a brace, otherwise YAML. */
  public static KeyFileFormat guessFormat(FileChannel file, String name) throws IOException {
    refuseSnapshot(file, name);
    char[] start = new char[1024];
    int count = text(file, name, Long.MAX_VALUE).read(start);
    String text = new String(start, 0, Math.max(0, count)).strip();
    return text.startsWith("[") || text.startsWith("{") ? KeyFileFormat.JSON : KeyFileFormat.YAML;
  }

  private static SavedText text(FileChannel file, String name, long tokenCharsMax)
      throws IOException {
    return new SavedText(Channels.newInputStream(file.position(0)), name, tokenCharsMax);
  }

  private static void refuseSnapshot(FileChannel file, String name) throws IOException {
    ByteBuffer start = ByteBuffer.allocate(Packers.START_BYTES);
    file.read(start, 0);
    if (start.getInt(16) == BBOLT_MAGIC) {
      throw new CommandFailure(
          ExitCodes.DATA, name + " is a snapshot of etcd: use `metastore snapshot restore`");
    }
    Optional<String> packer = Packers.of(start.array());
    if (packer.isPresent()) {
      throw new CommandFailure(
          ExitCodes.DATA,
          name
              + " is packed with "
              + packer.get()
              + ": unpack it. In place of a snapshot of Consul, use `consul kv export`");
    }
  }

  /**
   * Reads all entries.
   *
   * @param progress gets the number of characters that are read, which is about that of the bytes
   */
  public void read(Consumer<Entry> entries, LongConsumer progress) throws IOException {
    var _ = parse(entries, progress);
  }

  private List<String> parse(Consumer<Entry> entries, LongConsumer progress) throws IOException {
    refuseSnapshot(file, name);
    boolean yaml = format == KeyFileFormat.YAML;
    SavedText text =
        text(file, name, (long) CHARS_PER_BYTE_MAX * entryBytesMax + 2 * SavedText.PIECE_CHARS);
    Consumer<Entry> checked =
        entry -> {
          Bytes key = prefix.concat(entry.key());
          long size = (long) key.size() + entry.value().size();
          if (key.isEmpty()) {
            throw text.mistake(entry.line(), "the key is empty");
          }
          if (size > entryBytesMax) {
            throw text.mistake(
                entry.line(),
                "key and value have %d bytes, but a request holds at most %d; see --max-request-bytes"
                    .formatted(size, entryBytesMax));
          }
          entries.accept(
              new Entry(
                  key,
                  entry.value(),
                  entry.line(),
                  entry.leased(),
                  entry.valueOmitted(),
                  entry.remark()));
          progress.accept(text.charsRead());
        };
    return new KeyFileParser(
            text, yaml ? new YamlTokens(text) : new JsonTokens(text), encoding, checked)
        .parse();
  }

  /**
   * Reads all entries like {@link #read}, and then refuses a key that occurs twice. Returns
   * warnings.
   */
  public List<String> check(Consumer<Entry> entries, LongConsumer progress) throws IOException {
    KeyOrder order = new KeyOrder();
    List<String> doubts = parse(entries.andThen(order), progress);
    if (format == KeyFileFormat.YAML) {
      SavedText text = text(file, name, Long.MAX_VALUE);
      SortedSet<Integer> lines = TightComments.lines(text);
      if (!lines.isEmpty()) {
        throw text.mistake(lines.first(), TightComments.REFUSAL);
      }
    }
    if (!order.ascending) {
      refuseDuplicates(order.count, progress);
    }
    return doubts.stream().map(doubt -> name + ":" + doubt).toList();
  }

  /** Needs four bytes for each key: only keys with equal hashes are held and compared. */
  private void refuseDuplicates(long count, LongConsumer progress) throws IOException {
    IntBuffer hashes = IntBuffer.allocate(Math.toIntExact(count));
    read(entry -> hashes.put(hash(entry.key())), progress);
    int[] sorted = hashes.array();
    Arrays.sort(sorted);
    Set<Integer> repeated = new HashSet<>();
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i] == sorted[i - 1]) {
        repeated.add(sorted[i]);
      }
    }
    if (repeated.isEmpty()) {
      return;
    }
    Map<Bytes, Long> lines = new TreeMap<>();
    read(
        entry -> {
          Long first =
              repeated.contains(hash(entry.key())) ? lines.put(entry.key(), entry.line()) : null;
          if (first != null) {
            throw new CommandFailure(
                ExitCodes.DATA,
                "%s:%d: the key %s is in line %d too: remove one"
                    .formatted(name, entry.line(), OutputTable.beginning(entry.key()), first));
          }
        },
        progress);
  }

  // Bytes.hashCode gives many similar keys the same hash.
  private static int hash(Bytes key) {
    CRC32C hash = new CRC32C();
    hash.update(key.toByteArray());
    return (int) hash.getValue();
  }

  /** Check that keys ascend, as in an export. Then none occurs twice. */
  private static final class KeyOrder implements Consumer<Entry> {
    private Bytes last = Bytes.EMPTY;
    private boolean ascending = true;
    private long count;

    @Override
    public void accept(Entry entry) {
      ascending &= last.compareTo(entry.key()) < 0;
      last = entry.key();
      count++;
    }
  }
}
