package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.range.RangeHalves;
import io.metastore.core.mvcc.range.RangeScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Records of a reply that are read from a held view, in pieces. A piece is some records, encoded as
 * elements of the repeated field that they belong to.
 *
 * <p>The first pass measures the list. It keeps the pieces if the list is short and there is
 * memory, and a second pass reads them again otherwise. The client has nothing to do until the
 * first pass ends, so two threads share it, each with a half of the range.
 *
 * <p>Not thread-safe, but one thread may hand it to another.
 */
final class DeferredList {
  /** A piece ends with the record that reaches this size. */
  static final int PIECE_BYTES = 256 << 10;

  /** Longer lists are not kept: the garbage collector would copy them again and again. */
  private static final long KEPT_BYTES_MAX = 32L << 20;

  private final RangeRequest request;
  private final int field;
  private final LargeReplies replies;
  private final ReplyCollector reply;
  // Null when it is no longer needed.
  private @Nullable PublishedView view;
  // In the order of the reply; none before the first step.
  private List<ListPart> parts = List.of();
  private boolean measured;
  private boolean keeping = true;
  private long keptBytes;

  /**
   * Creates a list.
   *
   * @param view closed with the list
   * @param field number of the repeated field
   * @param reply gives the memory of kept pieces
   */
  DeferredList(
      PublishedView view,
      RangeRequest request,
      int field,
      LargeReplies replies,
      ReplyCollector reply) {
    this.view = view;
    this.request = request;
    this.field = field;
    this.replies = replies;
    this.reply = reply;
  }

  /** Returns false if the rest of a measured list is in memory. */
  boolean needsStore() {
    return view != null;
  }

  boolean isMeasured() {
    return measured;
  }

  ListPart.Totals totals() {
    return parts.stream().map(ListPart::totals).reduce(ListPart.Totals.NONE, ListPart.Totals::plus);
  }

  ByteString lastKey() {
    return parts.reversed().stream()
        .filter(part -> part.totals().records() > 0)
        .map(ListPart::lastKey)
        .findFirst()
        .orElse(ByteString.EMPTY);
  }

  void forgetLastKey() {
    parts.forEach(ListPart::forgetLastKey);
  }

  /** Closes the cursors until the next read. */
  void pause() {
    parts.forEach(ListPart::pause);
  }

  /** Measures the next records. */
  void measure() {
    if (parts.isEmpty()) {
      parts = RangeHalves.of(view(), request).stream().map(this::part).toList();
    }
    List<ListPart> open = parts.stream().filter(part -> !part.hasPassEnded()).toList();
    if (open.size() == 1) {
      open.getFirst().measure(keeping);
    } else {
      measureBoth(open.getFirst(), open.getLast(), keeping);
    }
    if (keeping) {
      reserveKept();
    }
    measured = havePassesEnded();
    if (measured && keeping) {
      closeView();
    } else if (measured) {
      parts.forEach(ListPart::restart);
    }
  }

  private ListPart part(RangeRequest part) {
    return new ListPart(() -> RangeScan.open(view(), part, replies.limits().sortBytesMax()), field);
  }

  /** Measures the second part only if a thread is free, so this one never waits for a queue. */
  private void measureBoth(ListPart first, ListPart second, boolean keep) {
    AtomicBoolean taken = new AtomicBoolean();
    CompletableFuture<ListPart> beside =
        replies
            .threads()
            .run(
                reply::flow,
                () -> {
                  if (!taken.getAndSet(true)) {
                    second.measure(keep);
                  }
                  return second;
                });
    try {
      first.measure(keep);
    } finally {
      if (taken.getAndSet(true)) {
        var unused = beside.join();
      }
    }
  }

  private void reserveKept() {
    long bytes = totals().bytes();
    keeping =
        bytes <= KEPT_BYTES_MAX
            && reply.reserve(bytes - keptBytes, LargeReplies.Use.PART_OF_LARGE_REPLY);
    if (keeping) {
      keptBytes = bytes;
    } else {
      parts.forEach(ListPart::dropKept);
      reply.release(keptBytes);
    }
  }

  /** Returns the next piece of a measured list; empty after the last one. */
  byte[] next() {
    byte[] piece = {};
    for (int i = 0; i < parts.size() && piece.length == 0; i++) {
      piece = parts.get(i).next();
    }
    if (keeping) {
      reply.release(piece.length);
    } else if (havePassesEnded()) {
      closeView();
    }
    return piece;
  }

  private boolean havePassesEnded() {
    return parts.stream().allMatch(ListPart::hasPassEnded);
  }

  /** Returns the records of a piece. */
  static List<KeyValue> decode(byte[] piece) {
    List<KeyValue> decoded = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(piece);
    try {
      while (in.readTag() != 0) {
        decoded.add(in.readMessage(KeyValue.parser(), ExtensionRegistryLite.getEmptyRegistry()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot decode a piece that was encoded here", e);
    }
    return decoded;
  }

  private PublishedView view() {
    return Objects.requireNonNull(view, "a list is read after its end");
  }

  private void closeView() {
    if (view != null) {
      view.close();
      view = null;
    }
  }

  /**
   * Frees the view and the pieces. The reply gives their memory back. Closing twice is harmless.
   */
  void close() {
    parts.forEach(ListPart::dropKept);
    parts.forEach(ListPart::closeScan);
    closeView();
  }
}
