package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.core.message.KeyValue;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Response whose records may still be in the store. Its {@linkplain #outline outline} is the
 * response with a placeholder at the end of each list whose records are missing. The records can be
 * read once, in the order of the outline, by one thread at a time.
 *
 * <p>It holds memory and a view of the store until it is closed, which any thread may do. The
 * member {@linkplain #onDrop drops} it if its reader is stuck while the memory or the view is
 * wanted, or keeps it waiting for 15 minutes in all.
 */
public final class OpenResponse<R extends Message> implements AutoCloseable {
  /** Receiver of records. */
  @FunctionalInterface
  public interface RecordConsumer {
    /** Takes a record. It may block. */
    void accept(KeyValue kv) throws IOException;
  }

  private final R outline;
  private final @Nullable HeldReply owner;
  private final List<DeferredList> lists;
  private final long countedBytes;
  // A whole response is measured on demand, because a caller in this process needs no size.
  private final long sizeWithLists;

  OpenResponse(
      R collected, @Nullable HeldReply owner, List<DeferredList> lists, long countedBytes) {
    this.outline = lists.isEmpty() ? collected : Outlines.complete(collected, lists);
    this.owner = owner;
    this.lists = lists;
    this.countedBytes = countedBytes;
    this.sizeWithLists = lists.isEmpty() ? 0 : Outlines.size(Outlines.encoding(outline, lists));
  }

  /** Returns a whole response that holds nothing. */
  public static <R extends Message> OpenResponse<R> of(R response) {
    return new OpenResponse<>(response, null, List.of(), 0);
  }

  /** Returns true if a record of an outline stands for the rest of its list. */
  public static boolean isPlaceholder(KeyValue kv) {
    return Outlines.isPlaceholder(kv);
  }

  /** Returns true if the outline is the whole response. */
  public boolean isWhole() {
    return lists.isEmpty();
  }

  /** Returns the response without the records that placeholders stand for. */
  public R outline() {
    return outline;
  }

  /** Returns the encoded size of the whole response. */
  public int size() {
    return Math.toIntExact(encodedBytes());
  }

  private long encodedBytes() {
    return isWhole() ? outline.getSerializedSize() : sizeWithLists;
  }

  long size(ReplyLimit limit) {
    return limit.size(encodedBytes(), lists.stream().mapToLong(DeferredList::records).sum());
  }

  /** Returns the size of the part of the outline whose memory the store does not limit. */
  public int uncountedBytes() {
    return Math.toIntExact(Math.max(0, outline.getSerializedSize() - countedBytes));
  }

  /**
   * Returns the key of a record of the outline; for the only placeholder, the last key of its list.
   */
  public ByteString lastKey(KeyValue kv) {
    return isPlaceholder(kv) ? Outlines.list(kv, lists).lastKey() : kv.getKey();
  }

  /**
   * Reads the next records that a placeholder stands for: some hundred kilobytes, or one record
   * that is larger. Does not block.
   *
   * @return the records; none after the last one
   */
  public CompletableFuture<List<KeyValue>> next(KeyValue placeholder) {
    return next(Outlines.list(placeholder, lists)).thenApply(Piece::records);
  }

  private CompletableFuture<Piece> next(DeferredList list) {
    return Objects.requireNonNull(owner, "owner of a list").next(list);
  }

  /**
   * Passes a record of the outline to a consumer; for a placeholder, all of its records. Blocks.
   *
   * @throws IOException if the consumer fails, or with the cause of a failed read
   */
  public void forEach(KeyValue kv, RecordConsumer consumer) throws IOException {
    if (!isPlaceholder(kv)) {
      consumer.accept(kv);
      return;
    }
    DeferredList list = Outlines.list(kv, lists);
    for (Piece piece = await(list); piece.bytes() > 0; piece = await(list)) {
      for (KeyValue next : piece.records()) {
        consumer.accept(next);
      }
    }
  }

  /**
   * Writes the encoding of the whole response. Blocks, and reads no faster than the stream takes.
   *
   * @throws IOException if the stream fails, or with the cause of a failed read
   */
  public void writeTo(OutputStream out) throws IOException {
    for (Outlines.Part part : Outlines.encoding(outline, lists)) {
      switch (part) {
        case Outlines.Encoded(ByteString bytes) -> bytes.writeTo(out);
        case Outlines.Deferred(DeferredList list) -> {
          for (Piece piece = await(list); piece.bytes() > 0; piece = await(list)) {
            piece.writeTo(out);
          }
        }
      }
    }
  }

  private Piece await(DeferredList list) throws IOException {
    try {
      return next(list).get();
    } catch (ExecutionException e) {
      throw new IOException("cannot read the rest of a reply", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading a reply");
    }
  }

  /** Reads the whole response into memory, whatever its size. Does not block. */
  public CompletableFuture<R> whole() {
    return owner == null || isWhole()
        ? CompletableFuture.completedFuture(outline)
        : owner.onOwnThread(() -> Outlines.fill(outline, this::readRest));
  }

  private List<KeyValue> readRest(KeyValue placeholder) {
    List<KeyValue> all = new ArrayList<>();
    boolean more = true;
    while (more) {
      more = all.addAll(next(placeholder).join());
    }
    return all;
  }

  /** Sets an action for the case that the member ends the response. The action must not block. */
  public void onDrop(Runnable action) {
    if (owner != null) {
      var _ = owner.dropped().thenRun(action);
    }
  }

  /** Frees the memory and the view. Does not block. Closing twice is harmless. */
  @Override
  public void close() {
    if (owner != null) {
      owner.close();
    }
  }
}
