package io.metastore.app.rest;

import io.grpc.MethodDescriptor;
import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.OverviewRequest;
import io.metastore.protocol.history.ReadableKeys;
import io.metastore.protocol.typed.TypedMetastore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Store with the permissions of a request's client, for one thread that may block. Calls throw a
 * {@link MetastoreException}.
 */
final class CallerStore implements AutoCloseable {
  /** Shorter keys are not counted, because a response has a limited number of keys. */
  private static final int LONG_KEY_BYTES_MIN = 1024;

  private final CallerPort port;
  private final Metastore typed;
  private long keyBytesLeft;

  CallerStore(CallerPort port, Duration timeout, long keyBytesMax) {
    this.keyBytesLeft = keyBytesMax;
    this.port = port;
    typed = new TypedMetastore(port, timeout, List.of(), new CompletableFuture<>(), () -> {});
  }

  /** Returns the typed API. */
  Metastore typed() {
    return typed;
  }

  /** Counts a key that is kept for the response, and returns it. Refuses too many long ones. */
  Bytes keep(Bytes key) {
    keyBytesLeft -= key.size() < LONG_KEY_BYTES_MIN ? 0 : key.size();
    if (keyBytesLeft < 0) {
      throw MetastoreException.of(ErrorCode.REPLY_TOO_LARGE);
    }
    return key;
  }

  /** Reads keys for the response, at a revision that {@link #readable} has found. */
  RangeResult readKept(Range range) {
    // A linearizable read has found the revision on this member, so no further barrier is needed.
    RangeResult found = typed.range(range.serializable());
    found.entries().forEach(entry -> keep(entry.key()));
    return found;
  }

  /** Calls a method. The wait ends with the server's request timeout, or with the request. */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q message) {
    try {
      return port.call(method, message).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof MetastoreException refused ? refused : e;
    }
  }

  /** Returns the client's permissions, and the revisions that this member has. */
  CallerReport caller() {
    return call(OverviewGrpc.getCallerMethod(), OverviewRequest.getDefaultInstance());
  }

  /**
   * Returns the keys with a prefix that the client may read, and refuses the request if it may read
   * none. This only selects what to ask for: each read is still checked.
   *
   * @param revision revision to read at; 0 for the newest
   */
  ReadableKeys readable(Bytes prefix, long revision) {
    List<Keys> parts = ReadableKeys.within(caller().getReadableList(), prefix);
    if (parts.isEmpty()) {
      // The service refuses this read, so that the refusal is in the audit log.
      typed.range(Range.of(Keys.prefix(prefix)).countOnly().serializable());
      throw MetastoreException.of(ErrorCode.PERMISSION_DENIED);
    }
    long newest =
        typed.range(Range.of(ReadableKeys.first(parts.getFirst())).countOnly()).revision();
    return new ReadableKeys(parts, revision > 0 ? revision : newest);
  }

  @Override
  public void close() {
    typed.close();
  }
}
