package io.metastore.app.account;

import com.google.protobuf.ByteString;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TrafficRow;
import io.metastore.core.message.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports of the busiest callers and prefixes, and of who watches what. Stateless. */
public final class TrafficReports {
  /** Different keys that are listed for the watches of one caller, besides its busiest. */
  private static final int WATCHED_KEYS_MAX = 8;

  /** Open stream of watches. */
  public interface WatchingCall {
    /** Returns the account of the caller. */
    Account account();

    /** Passes the keys of each watch to an action that does not block. */
    void forEachWatch(Consumer<WatchCreateRequest> action);
  }

  private TrafficReports() {}

  /** Returns the report of one member. It visits each watch, so keep it off event loops. */
  public static TrafficReport ofMember(Accounts accounts) {
    List<TrafficRow> costs = new ArrayList<>();
    List<TrafficRow> ofHosts = new ArrayList<>();
    List<TrafficRow> ofCallers = new ArrayList<>();
    Map<Account, TrafficRow> callers = new HashMap<>();
    List<RecentCosts.SampledCost> sample = accounts.costs().read(accounts.nowNanos());
    Map<Object, String> addresses = addresses(sample);
    for (RecentCosts.SampledCost cost : sample) {
      Account account = cost.source().account();
      TrafficRow caller = callers.computeIfAbsent(account, TrafficReports::caller);
      TrafficRow.Builder row =
          withKey(caller, cost.source().prefix()).setCall(cost.source().call());
      costs.add(cost.rates().setIn(row).build());
      ofCallers.add(
          row.setAddress(addresses.getOrDefault(account.flow().caller(), account.address(false)))
              .build());
      ofHosts.add(row.setAddress(account.host()).clearProgram().build());
    }
    TrafficRows rows = new TrafficRows(TrafficRows.sum(costs));
    return TrafficReport.newBuilder()
        .setTotal(rows.total().setIn(TrafficRow.newBuilder()))
        .addAllCallers(rows.byCaller(ofCallers))
        .addAllHosts(rows.byCaller(ofHosts))
        .addAllUsers(rows.byUser(costs))
        .addAllPrefixes(rows.byPrefix(costs, /* nested= */ false))
        .addAllWatches(watches(accounts.watching(), costs, rows))
        .build();
  }

  /** Returns, by caller, the address of the connection that has caused most of its work. */
  private static Map<Object, String> addresses(List<RecentCosts.SampledCost> sample) {
    Map<Account, Double> connections = new HashMap<>();
    Map<Object, Double> callers = new HashMap<>();
    sample.forEach(
        cost -> connections.merge(cost.source().account(), cost.rates().millis(), Double::sum));
    connections.forEach((one, work) -> callers.merge(one.flow().caller(), work, Double::sum));
    Map<Object, String> addresses = new HashMap<>();
    connections.forEach(
        (one, work) -> {
          if (work > callers.getOrDefault(one.flow().caller(), 0.0) / 2) {
            addresses.put(one.flow().caller(), one.address(true));
          }
        });
    return addresses;
  }

  private static TrafficRow caller(Account account) {
    return TrafficRow.newBuilder()
        .setAddress(account.address(true))
        .setUser(Account.shortened(account.user()))
        .setProgram(account.program())
        .build();
  }

  private static TrafficRow.Builder withKey(TrafficRow row, @Nullable ByteString key) {
    return key == null ? row.toBuilder() : row.toBuilder().setKey(key);
  }

  /** Returns the busiest watches. It holds the rows of only one caller besides the result. */
  private static List<TrafficRow> watches(
      Iterable<WatchingCall> streams, List<TrafficRow> costs, TrafficRows rows) {
    Map<TrafficRow, List<WatchingCall>> callers = new HashMap<>();
    for (WatchingCall stream : streams) {
      callers.computeIfAbsent(caller(stream.account()), first -> new ArrayList<>()).add(stream);
    }
    Map<List<String>, List<TrafficRow>> events =
        costs.stream()
            .filter(cost -> cost.getCall().equals("Watch") && cost.hasKey())
            .collect(Collectors.groupingBy(TrafficRows::caller));
    List<TrafficRow> found = new ArrayList<>();
    for (var caller : callers.entrySet()) {
      List<TrafficRow> own = events.getOrDefault(TrafficRows.caller(caller.getKey()), List.of());
      found.addAll(watchesOf(caller.getKey(), caller.getValue(), own));
      if (found.size() > 2 * TrafficRows.ROWS_MAX) {
        found = new ArrayList<>(rows.busiest(found.stream()));
      }
    }
    return rows.busiest(found.stream());
  }

  private static List<TrafficRow> watchesOf(
      TrafficRow caller, List<WatchingCall> streams, List<TrafficRow> events) {
    ByteString busiest = busiestKey(events);
    Map<ByteString, Long> listed = new HashMap<>();
    TrafficRow.Builder others = caller.toBuilder();
    for (WatchingCall stream : streams) {
      stream.forEachWatch(
          watch -> {
            ByteString prefix = NamedKeys.ofWatch(watch).prefix();
            if (listed.size() < WATCHED_KEYS_MAX
                || listed.containsKey(prefix)
                || busiest.startsWith(prefix)) {
              listed.merge(prefix, 1L, Long::sum);
            } else {
              others.setWatches(others.getWatches() + 1);
            }
          });
    }
    List<TrafficRow> found = new ArrayList<>();
    listed.forEach(
        (prefix, count) -> {
          double bytes = bytes(events, key -> key.startsWith(prefix));
          found.add(withKey(caller, prefix).setWatches(count).setBytes(bytes).build());
        });
    if (others.getWatches() > 0) {
      others.setBytes(bytes(events, key -> listed.keySet().stream().noneMatch(key::startsWith)));
      found.add(others.build());
    }
    return found;
  }

  /** Returns the key in the middle of all bytes. A prefix with over half of them covers it. */
  private static ByteString busiestKey(List<TrafficRow> costs) {
    double left = bytes(costs, key -> true) / 2;
    Comparator<TrafficRow> byKey =
        Comparator.comparing(TrafficRow::getKey, ByteString.unsignedLexicographicalComparator());
    for (TrafficRow cost : costs.stream().sorted(byKey).toList()) {
      left -= cost.getBytes();
      if (left < 0) {
        return cost.getKey();
      }
    }
    return ByteString.EMPTY;
  }

  private static double bytes(List<TrafficRow> costs, Predicate<ByteString> keys) {
    return costs.stream()
        .filter(cost -> keys.test(cost.getKey()))
        .mapToDouble(TrafficRow::getBytes)
        .sum();
  }

  /** Returns the sum of the members' reports, and names the members that have sent none. */
  public static TrafficReport ofCluster(ClusterReport cluster) {
    TrafficReport.Builder sum = TrafficReport.newBuilder();
    for (ClusterReport.Entry member : cluster.getMembersList()) {
      if (!member.getReport().hasTraffic()) {
        sum.addMissingBuilder()
            .setMember(name(member))
            .setReason(member.getAnswers() ? "has no client port" : "does not answer");
      }
    }
    var rows = new TrafficRows(TrafficRows.sum(all(cluster, report -> List.of(report.getTotal()))));
    Stream<List<TrafficRow>> watches =
        TrafficRows.groups(
            all(cluster, TrafficReport::getWatchesList),
            row -> row.toBuilder().clearMembers().clearBytes().clearWatches().build());
    return sum.setTotal(rows.total().setIn(TrafficRow.newBuilder()))
        .addAllCallers(rows.byCaller(all(cluster, TrafficReport::getCallersList)))
        .addAllHosts(rows.byCaller(all(cluster, TrafficReport::getHostsList)))
        .addAllUsers(rows.byUser(all(cluster, TrafficReport::getUsersList)))
        .addAllPrefixes(
            rows.byPrefix(all(cluster, TrafficReport::getPrefixesList), /* nested= */ true))
        .addAllWatches(rows.busiest(watches.map(same -> TrafficRows.merged(same).build())))
        .build();
  }

  private static List<TrafficRow> all(
      ClusterReport cluster, Function<TrafficReport, List<TrafficRow>> list) {
    List<TrafficRow> rows = new ArrayList<>();
    for (ClusterReport.Entry member : cluster.getMembersList()) {
      for (TrafficRow row : list.apply(member.getReport().getTraffic())) {
        rows.add(row.toBuilder().addMembers(name(member)).build());
      }
    }
    return rows;
  }

  private static String name(ClusterReport.Entry entry) {
    String name = entry.getMember().getName();
    return name.isEmpty() ? Long.toHexString(entry.getMember().getID()) : name;
  }
}
