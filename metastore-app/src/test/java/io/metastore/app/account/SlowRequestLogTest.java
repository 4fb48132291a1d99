package io.metastore.app.account;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.MessageLite;
import io.metastore.app.config.SlowRequestLimits;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.PutRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The lines for slow requests, on a clock that the test sets. */
final class SlowRequestLogTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(copyFromUtf8("a\n")).setValue(copyFromUtf8("secret")).build();

  private long millis;
  private final List<Runnable> unwritten = new ArrayList<>();
  private final SlowRequestLimits limits =
      new SlowRequestLimits(Duration.ofMillis(100), Duration.ofMillis(300));
  private final Accounts accounts =
      new Accounts(
          0,
          new SlowRequestLog(limits, unwritten::add),
          () -> TimeUnit.MILLISECONDS.toNanos(millis));

  private void call(MessageLite request, int bytes, int wait, int store, int send) {
    var meter =
        new CallMeter(accounts, new Account(new CallOrigin(null, "", 0), "", ""), "KV/Test");
    meter.started(request);
    millis += wait;
    meter.waited(TimeUnit.MILLISECONDS.toNanos(wait));
    millis += store;
    meter.answered(bytes);
    millis += send;
    meter.ended();
  }

  private List<String> lines() {
    Logger logger = (Logger) LoggerFactory.getLogger(SlowRequestLog.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.list = new CopyOnWriteArrayList<>(); // servers of other tests may log too
    events.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(events);
    unwritten.forEach(Runnable::run);
    unwritten.clear();
    logger.detachAppender(events);
    logger.setLevel(null);
    return events.list.stream()
        .map(event -> event.getKeyValuePairs().toString().replace("\"", ""))
        .filter(line -> line.contains("call=Test"))
        .toList();
  }

  @Test
  void aLineSaysWhereTheTimeWentAndHasNoValue() {
    call(PUT, 100_000, 50, 100, 150);
    call(PUT, 100_000, 50, 100, 151);
    assertEquals(
        List.of(
            "[client=unix, call=Test, key=a\\n, request-bytes=12, response-bytes=100000,"
                + " wait-ms=50, store-ms=100, send-ms=151]"),
        lines());
  }

  @Test
  void theLineOfAWriteSaysHowLongItsCommitAndItsApplyTook() {
    var meter =
        new CallMeter(accounts, new Account(new CallOrigin(null, "", 0), "", ""), "KV/Test");
    meter.started(PUT);
    millis += 150;
    meter.replicated(TimeUnit.MILLISECONDS.toNanos(30), TimeUnit.MILLISECONDS.toNanos(119));
    meter.answered(1);
    assertTrue(lines().getFirst().endsWith("store-ms=150, send-ms=0, commit-ms=30, apply-ms=119]"));
  }

  @Test
  void aLoginHasOnlyTheTotalLimitAndShowsNoCredentials() {
    var login = AuthenticateRequest.newBuilder().setName("secret").setPassword("secret").build();
    call(login, 1, 0, 300, 0);
    assertEquals(List.of(), lines());
    call(login, 1, 0, 301, 0);
    assertFalse(lines().getFirst().contains("secret"));
  }

  @Test
  void smallRequestsGetOneLineASecondAndHideNoLargeOne() {
    for (int i = 0; i < 14; i++) {
      call(PUT, 1, 0, 101, 0);
    }
    assertEquals(2, lines().size());
    call(PUT, 50_000, 0, 101, 0);
    assertTrue(lines().getFirst().endsWith("suppressed=3]"));
  }

  @Test
  void linesDoNotPileUpBehindAStalledLog() {
    for (int i = 0; i < 20; i++) {
      call(PUT, 1, 0, 1000, 0);
    }
    assertEquals(8, lines().size());
    call(PUT, 1, 0, 1000, 0);
    assertTrue(lines().getFirst().endsWith("suppressed=12]"));
  }
}
