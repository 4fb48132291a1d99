package io.metastore.app.account;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.InetAddresses;
import com.google.protobuf.MessageLite;
import io.metastore.app.config.SlowRequestLimits;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TrafficRow;
import io.metastore.core.message.WatchCreateRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reports of calls that take no time, on a clock that the test sets. */
final class TrafficReportsTest {
  private long seconds;
  private final Accounts accounts =
      new Accounts(
          1 << 30,
          new SlowRequestLog(SlowRequestLimits.NONE, Runnable::run),
          () -> TimeUnit.SECONDS.toNanos(seconds));

  /** Each port up to 20 has a program of its own. */
  private static Account account(int port) {
    return new Account(
        new CallOrigin(new InetSocketAddress(InetAddresses.forString("127.0.0.1"), port), "", 0),
        "",
        port <= 20 ? "app" + port : "pool");
  }

  private void call(int port, String method, MessageLite request, int responseBytes) {
    CallMeter meter = new CallMeter(accounts, account(port), "KV/" + method);
    meter.started(request);
    meter.answered(responseBytes);
    meter.ended();
  }

  private void put(int port, String key) {
    call(port, "Put", PutRequest.newBuilder().setKey(copyFromUtf8(key)).build(), 20);
  }

  private void runTwentyClientsForTenSeconds() {
    for (; seconds < 10; seconds++) {
      for (int port = 1; port <= 20; port++) {
        put(port, "/app/" + port);
      }
    }
  }

  private static ClusterReport.Entry.Builder silent(String name) {
    return ClusterReport.Entry.newBuilder().setMember(Member.newBuilder().setName(name));
  }

  private ClusterReport.Entry.Builder reporting(String name) {
    return silent(name)
        .setReport(MemberReport.newBuilder().setTraffic(TrafficReports.ofMember(accounts)));
  }

  private TrafficReport report() {
    return TrafficReports.ofCluster(ClusterReport.newBuilder().addMembers(reporting("a")).build());
  }

  private static String text(TrafficRow row) {
    return row.getAddress() + " " + row.getCall() + " " + row.getKey().toStringUtf8();
  }

  @ParameterizedTest
  @CsvSource({
    "/pods/,/pods0,/pods/",
    "/pods/page2,/pods0,/pods/",
    "/pods/a,/pods/x,/pods/",
    "a,z,''"
  })
  void oneLargeListComesFirst(String key, String end, String prefix) {
    runTwentyClientsForTenSeconds();
    var list = RangeRequest.newBuilder().setKey(copyFromUtf8(key)).setRangeEnd(copyFromUtf8(end));
    call(7, "Range", list.build(), 1_000_000);

    TrafficRow first = report().getCallers(0);
    assertEquals("127.0.0.1:7 Range " + prefix, text(first));
    assertTrue(first.hasKey());
    assertEquals(1.1, first.getRequests(), 1e-9);
    assertEquals(100_000, first.getBytes(), 100);
    assertEquals(20.1, report().getHosts(0).getRequests(), 1e-9);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a/b/c/jobs/", "db:", "user"})
  void shortConnectionsWithNewKeysAreOneCallerAndOnePrefix(String prefix) {
    runTwentyClientsForTenSeconds();
    for (int i = 0; i < 10_000; i++) {
      put(100 + i, prefix + i);
    }

    TrafficReport report = report();
    assertEquals("127.0.0.1:* Put " + prefix, text(report.getCallers(0)));
    assertEquals(prefix, report.getPrefixes(0).getKey().toStringUtf8());
    // More than ten standard deviations of the sample.
    assertEquals(1000, report.getCallers(0).getRequests(), 400);
    assertEquals(3 * (200 + 1024), accounts.costs().read(accounts.nowNanos()).size());
  }

  @Test
  void thePoolThatCausesTheWorkComesBeforeTheCallerThatWaits() {
    CallMeter victim = new CallMeter(accounts, account(1), "KV/Range");
    victim.started(RangeRequest.getDefaultInstance());
    for (int port = 100; port < 200; port++) {
      CallMeter scan = new CallMeter(accounts, account(port), "KV/Range");
      scan.started(RangeRequest.getDefaultInstance());
      scan.worked(TimeUnit.MILLISECONDS.toNanos(50));
      scan.answered(10);
    }
    seconds = 9;
    victim.answered(60_000);
    assertEquals(
        List.of("127.0.0.1:*", "127.0.0.1:1"),
        report().getCallersList().stream().map(TrafficRow::getAddress).toList());
  }

  @Test
  void costsAreForgottenAfterTwentySeconds() {
    put(1, "a");
    seconds = 19;
    assertEquals(1, report().getCallersCount());
    seconds = 20;
    assertEquals(0, report().getCallersCount());
    put(1, "a");
    seconds = 40;
    assertEquals(0, report().getCallersCount());
  }

  @Test
  void membersAreAddedUpOrNamedAsMissing() {
    put(1, "/a/b");
    put(1, "/a/c");
    TrafficReport report =
        TrafficReports.ofCluster(
            ClusterReport.newBuilder()
                .addMembers(reporting("a"))
                .addMembers(silent("down"))
                .addMembers(silent("old").setAnswers(true))
                .addMembers(reporting("b"))
                .build());

    assertEquals(List.of("a", "b"), report.getCallers(0).getMembersList());
    assertEquals(4, report.getCallers(0).getRequests());
    assertEquals(
        List.of(4.0, 2.0, 2.0),
        report.getPrefixesList().stream().map(TrafficRow::getRequests).toList());
    assertEquals(
        List.of("down does not answer", "old has no client port"),
        report.getMissingList().stream()
            .map(one -> one.getMember() + " " + one.getReason())
            .toList());
  }

  private record ManyWatches(Account account, int count) implements TrafficReports.WatchingCall {
    @Override
    public void forEachWatch(Consumer<WatchCreateRequest> action) {
      for (int i = 0; i < count; i++) {
        action.accept(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("k" + i)).build());
      }
    }
  }

  @Test
  void theBusyWatchIsListedAmongManyQuietOnes() {
    accounts.watching().add(new ManyWatches(account(1), 100));
    call(1, "Watch", PutRequest.newBuilder().setKey(copyFromUtf8("k77")).build(), 1000);
    List<TrafficRow> watches = report().getWatchesList();
    assertEquals(
        1, watches.stream().filter(row -> row.getKey().equals(copyFromUtf8("k77"))).count());
  }

  @Test
  void theCallerWithMostWatchesComesFirst() {
    for (int port = 1; port <= 300; port++) {
      accounts.watching().add(new ManyWatches(account(port), port == 77 ? 1008 : 1));
    }
    TrafficReport report = report();
    assertEquals(TrafficRows.ROWS_MAX, report.getWatchesCount());
    assertEquals("127.0.0.1:77", report.getWatches(0).getAddress());
    assertEquals(1000, report.getWatches(0).getWatches());
  }

  @Test
  void aUserHasOneTotalForAllItsHostsAndMembers() {
    for (int host = 1; host <= 8; host++) {
      var address = new InetSocketAddress(InetAddresses.forString("127.0.0." + host), 7);
      var meter =
          new CallMeter(
              accounts, new Account(new CallOrigin(address, "", 0), "ann", "app" + host), "KV/Put");
      meter.received(PutRequest.getDefaultInstance());
    }
    put(1, "/without/user");

    var users =
        TrafficReports.ofCluster(
                ClusterReport.newBuilder()
                    .addMembers(reporting("n1"))
                    .addMembers(reporting("n2"))
                    .build())
            .getUsersList();
    assertEquals(List.of("ann"), users.stream().map(user -> user.getUser()).toList());
    assertEquals(16, users.getFirst().getRequests(), 0.01);
  }
}
