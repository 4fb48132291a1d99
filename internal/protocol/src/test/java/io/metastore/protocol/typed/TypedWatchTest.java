package io.metastore.protocol.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.Keys;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests of a watch whose stream is controlled by the test. */
final class TypedWatchTest {
  private final List<WatchSink> receivers = new ArrayList<>();
  private final List<String> said = new ArrayList<>();

  /** Opens a watch, records the calls to its stream, and keeps its receiver. */
  private TypedWatch open() {
    WatchFeed stream =
        proxy(
            WatchFeed.class,
            (name, arguments) -> {
              said.add(name);
              return null;
            });
    StorePort calls =
        proxy(
            StorePort.class,
            (name, arguments) -> {
              receivers.add((WatchSink) arguments[0]);
              return stream;
            });
    return TypedWatch.open(calls, WatchOptions.of(Keys.all()), false, watch -> {});
  }

  private interface Answer {
    @Nullable Object to(String name, Object[] arguments);
  }

  private static <T> T proxy(Class<T> type, Answer answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answer.to(method.getName(), arguments)));
  }

  private static WatchResponse put(long revision) {
    KeyValue kv =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setModRevision(revision)
            .setCreateRevision(revision)
            .setVersion(1)
            .build();
    return WatchResponse.newBuilder().addEvents(Event.newBuilder().setKv(kv)).build();
  }

  private static WatchResponse largePut(long revision) {
    WatchResponse.Builder large = put(revision).toBuilder();
    large.getEventsBuilder(0).getKvBuilder().setValue(ByteString.copyFrom(new byte[4 << 20]));
    return large.build();
  }

  @Test
  void streamThatHasNotPausedIsNotWoken() {
    TypedWatch watch = open();
    receivers.getFirst().send(put(2));
    assertTrue(receivers.getFirst().isReady());
    assertEquals(2, watch.next().revision());
    assertEquals(List.of("request"), said);
  }

  @Test
  void streamIsResumedWhenTheQueueIsEmpty() {
    TypedWatch watch = open();
    receivers.getFirst().send(put(2));
    receivers.getFirst().send(largePut(3));
    assertFalse(receivers.getFirst().isReady());
    assertEquals(2, watch.next().revision());
    assertEquals(List.of("request"), said);
    assertEquals(3, watch.next().revision());
    assertEquals(List.of("request", "ready"), said);
  }

  @Test
  void progressThatOvertakesEventsDoesNotCompleteTheirRevision() {
    TypedWatch watch = open();
    ResponseHeader.Builder header = ResponseHeader.newBuilder().setRevision(9);
    receivers.getFirst().send(WatchResponse.newBuilder().setHeader(header).build());
    receivers.getFirst().send(put(5).toBuilder().mergeFrom(put(5)).build());
    assertEquals(5, watch.next().revision());
    assertEquals(4, watch.revision());
  }

  @Test
  void aFewLargeEventsFillTheQueue() {
    TypedWatch watch = open();
    receivers.getFirst().send(largePut(2));
    assertFalse(receivers.getFirst().isReady());
    assertEquals(2, watch.next().revision());
    assertTrue(receivers.getFirst().isReady());
  }

  @Test
  void responsesAfterCloseAreDropped() {
    TypedWatch watch = open();
    receivers.getFirst().send(put(2));
    watch.close();
    receivers.getFirst().send(put(3));
    assertFalse(watch.hasNext());
    assertFalse(receivers.getFirst().isReady());
    assertEquals(Optional.of(new WatchOutcome.Closed()), watch.outcome());
    assertEquals(List.of("request", "close"), said);
  }
}
