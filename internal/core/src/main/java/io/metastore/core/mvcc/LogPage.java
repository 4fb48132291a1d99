package io.metastore.core.mvcc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.WriteBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Page of the LOG keyspace: several consecutive entries in one row. An engine has one row where it
 * would otherwise have some hundred, each with its own key.
 *
 * <p>The key of a page is the revision of its <b>last</b> entry. A scan from a revision therefore
 * begins at the page that contains it, and has to skip the earlier entries of that page.
 *
 * <p>The encoding of an entry consists of its kind, which also says whether it replaced a header;
 * the main revision, as the difference to the previous entry's; the sub revision; unless the entry
 * created its key, the revision that it replaced, as the difference of the main revisions and a sub
 * revision; and the key after its length. All numbers are varints.
 *
 * <p>An entry never changes, and a page never mixes entries of two {@linkplain OverlayView#spill
 * spills}. So whole pages are published or taken back.
 *
 * <p>An object of this class is a page that is being filled. Not thread-safe.
 */
public final class LogPage {
  /** Room for some hundred entries with keys of usual length; half a block of an engine's file. */
  static final int BYTES_MAX = 4096;

  private static final int CREATE = 0;
  private static final int UPDATE = 1;
  private static final int DELETE = 2;
  private static final int UPDATE_OF_HEADER = 3;
  private static final int DELETE_OF_HEADER = 4;

  // The kind, two revisions of a varint64 and a varint32 each, and the length of the key.
  private static final int ENTRY_BYTES_MAX = 1 + 2 * (10 + 5) + 5;

  private final List<LogEntry> entries = new ArrayList<>();
  private int bytes;

  /**
   * Returns the entries of a stored page, in their order.
   *
   * @throws StorageException if the page is damaged
   */
  public static List<LogEntry> decode(byte[] value) {
    List<LogEntry> entries = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(value);
    try {
      long main = 0;
      while (!in.isAtEnd()) {
        int kind = in.readUInt32();
        if (kind < CREATE || kind > DELETE_OF_HEADER) {
          throw new StorageException("a page of the change log has an entry of kind " + kind);
        }
        main += in.readUInt64();
        Revision revision = new Revision(main, in.readUInt32());
        Optional<Revision> replaced =
            kind == CREATE
                ? Optional.empty()
                : Optional.of(new Revision(main - in.readUInt64(), in.readUInt32()));
        boolean delete = kind == DELETE || kind == DELETE_OF_HEADER;
        entries.add(
            new LogEntry(revision, in.readByteArray(), delete, replaced, kind >= UPDATE_OF_HEADER));
      }
    } catch (IOException e) {
      throw new StorageException("a page of the change log is damaged: " + e.getMessage(), e);
    }
    return entries;
  }

  /**
   * Appends an entry. If it does not fit, the present page is ended first.
   *
   * @param batch receives the ended page
   */
  void add(LogEntry entry, WriteBatch batch) {
    int more = bytesMax(entry);
    if (bytes + more > BYTES_MAX) {
      end(batch);
    }
    entries.add(entry);
    bytes += more;
  }

  /** Writes the page to a batch and begins a new one. Does nothing if the page is empty. */
  void end(WriteBatch batch) {
    if (!entries.isEmpty()) {
      batch.put(Keyspace.LOG, entries.getLast().revision().encoded(), encode(entries));
      entries.clear();
      bytes = 0;
    }
  }

  /** Returns the encoded form of entries, of which there must be at least one. */
  public static byte[] encode(List<LogEntry> entries) {
    int size = 0;
    for (LogEntry entry : entries) {
      size += bytesMax(entry);
    }
    byte[] page = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(page);
    try {
      long main = 0;
      for (LogEntry entry : entries) {
        Revision revision = entry.revision();
        out.writeUInt32NoTag(kind(entry));
        out.writeUInt64NoTag(revision.main() - main);
        out.writeUInt32NoTag(revision.sub());
        if (entry.replaced().isPresent()) {
          Revision replaced = entry.replaced().get();
          out.writeUInt64NoTag(revision.main() - replaced.main());
          out.writeUInt32NoTag(replaced.sub());
        }
        out.writeByteArrayNoTag(entry.key());
        main = revision.main();
      }
    } catch (IOException e) {
      throw new IllegalStateException("an entry of the change log exceeds its computed size", e);
    }
    return Arrays.copyOf(page, out.getTotalBytesWritten());
  }

  private static int bytesMax(LogEntry entry) {
    return ENTRY_BYTES_MAX + entry.key().length;
  }

  private static int kind(LogEntry entry) {
    if (entry.replacedHeader()) {
      return entry.delete() ? DELETE_OF_HEADER : UPDATE_OF_HEADER;
    }
    if (entry.delete()) {
      return DELETE;
    }
    return entry.replaced().isPresent() ? UPDATE : CREATE;
  }
}
