package io.metastore.bench.load;

import com.google.protobuf.ByteString;
import io.metastore.bench.client.Connection;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Client that lists a prefix and checks every answer. The prefix must have exactly the keys of a
 * {@link KeySequence}. Others may overwrite these keys meanwhile. Used by one thread.
 */
public final class Lister {
  private final Connection connection;
  private final KeySequence keys;
  private final Values values;
  private final long pageSize;
  private final Duration giveUp;
  private final Workload puts;
  private long receivedBytes;

  /**
   * Cost of a list.
   *
   * @param nanos time from its first request to the end of its last answer
   * @param bytes size of its answers
   */
  public record Listed(long nanos, long bytes) {}

  /**
   * Creates a client.
   *
   * @param keys the keys with the prefix, in the order in which this client overwrites them
   * @param giveUp silence of the server after which a list fails
   */
  public Lister(
      Connection connection, KeySequence keys, Values values, long pageSize, Duration giveUp) {
    this.connection = connection;
    this.keys = keys;
    this.values = values;
    this.pageSize = pageSize;
    this.giveUp = giveUp;
    this.puts = Workload.puts(keys, values, AckLog.none());
  }

  /**
   * Lists the prefix once.
   *
   * @param enough asked after each page; true ends a list in pages early
   * @throws IOException if a request fails or an answer is wrong; the message says which
   */
  public Listed list(ListKind kind, BooleanSupplier enough)
      throws IOException, InterruptedException {
    long put = kind == ListKind.NEWEST || kind == ListKind.FILTERED ? put() : 0;
    long all = keys.space();
    receivedBytes = 0;
    long start = System.nanoTime();
    switch (kind) {
      case PAGES -> pages(enough);
      case COUNT -> fetch(prefix().setCountOnly(true), all, 0);
      case FIRST -> checkPage(fetch(prefix().setLimit(1), all, 1), 0);
      case KEYS -> checkPage(fetch(prefix().setKeysOnly(true), all, all), 0);
      case WHOLE -> checkPage(fetch(prefix(), all, all), 0);
      case LAST -> checkKeys(fetch(descending(SortTarget.KEY), all, 1), all - 1);
      case NEWEST -> checkSince(fetch(descending(SortTarget.MOD), all, 1), put);
      case FILTERED -> checkSince(fetch(prefix().setLimit(1).setMinModRevision(put), all, 1), put);
    }
    return new Listed(System.nanoTime() - start, receivedBytes);
  }

  /**
   * Lists as Kubernetes does: each page starts after the last key, at the first page's revision.
   */
  private void pages(BooleanSupplier enough) throws IOException, InterruptedException {
    RangeRequest.Builder request = prefix().setLimit(pageSize);
    long listed = 0;
    while (true) {
      long left = keys.space() - listed;
      RangeAnswer page = fetch(request, left, Math.min(left, pageSize));
      checkPage(page, listed);
      if (listed == 0) {
        request.setRevision(page.revision());
      }
      if (page.modRevisionMax() > request.getRevision()) {
        throw new IOException("a record is newer than the revision of the list");
      }
      listed += page.records();
      if (!page.more() || enough.getAsBoolean()) {
        return;
      }
      request.setKey(
          ByteString.copyFrom(keys.numbered(listed - 1)).concat(ByteString.copyFrom(new byte[1])));
      put();
    }
  }

  private RangeRequest.Builder prefix() {
    return RangeRequest.newBuilder().setKey(keys.rangeStart()).setRangeEnd(keys.rangeEnd());
  }

  private RangeRequest.Builder descending(SortTarget target) {
    return prefix().setLimit(1).setSortOrder(SortOrder.DESCEND).setSortTarget(target);
  }

  /** Overwrites a key, and returns the revision of the put. */
  private long put() throws IOException, InterruptedException {
    byte[] request = puts.request(puts.next());
    byte[] answer =
        SingleCalls.await(SingleCalls.send(connection, EtcdMethod.PUT, request), giveUp);
    return PutResponse.parseFrom(answer).getHeader().getRevision();
  }

  /** Returns the answer to a request, which must have the given count and number of records. */
  private RangeAnswer fetch(RangeRequest.Builder request, long count, long records)
      throws IOException, InterruptedException {
    RangeAnswer answer = new RangeAnswer();
    connection.fetch(EtcdMethod.RANGE, request.build().toByteArray(), answer);
    answer.await(giveUp);
    receivedBytes += answer.bytes();
    checkEqual("the count", answer.count(), count);
    checkEqual("the number of records", answer.records(), records);
    long valueBytes =
        request.getKeysOnly()
            ? 0
            : Math.clamp(answer.valueBytes(), records * values.size(), records * values.sizeMax());
    checkEqual("the size of the values", answer.valueBytes(), valueBytes);
    return answer;
  }

  private void checkPage(RangeAnswer answer, long first) throws IOException {
    checkKeys(answer, first);
    if (answer.more() != (answer.records() < answer.count())) {
      throw new IOException("the flag 'more' is wrongly " + answer.more());
    }
  }

  private void checkKeys(RangeAnswer answer, long first) throws IOException {
    if (!answer.ascends(keys.numbered(first), keys.numbered(first + answer.records() - 1))) {
      throw new IOException("the keys are not those from number " + first + " on, in order");
    }
  }

  private static void checkSince(RangeAnswer answer, long put) throws IOException {
    if (answer.modRevisionMax() < put) {
      throw new IOException("the record is older than the last put");
    }
  }

  private static void checkEqual(String what, long got, long expected) throws IOException {
    if (got != expected) {
      throw new IOException(what + " is " + got + ", not " + expected);
    }
  }
}
