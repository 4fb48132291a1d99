package io.metastore.app.account;

import com.google.protobuf.ByteString;
import io.metastore.app.prefix.LargestPrefixes;
import io.metastore.core.message.TrafficRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sums and rankings of the rows of a report.
 *
 * @param total costs of all clients, against which rows are weighed
 */
record TrafficRows(CostRates total) {
  static final int ROWS_MAX = 100;

  /** Turns a weight into the whole number that the search for prefixes takes. */
  private static final double WEIGHT_SCALE = 1e9;

  static CostRates sum(Collection<TrafficRow> rows) {
    return rows.stream().map(CostRates::of).reduce(CostRates.NONE, CostRates::plus);
  }

  static <T> Stream<List<T>> groups(List<T> items, Function<T, Object> sameness) {
    return items.stream().collect(Collectors.groupingBy(sameness)).values().stream();
  }

  /** Returns the rows with keys of a prefix. The empty prefix has only requests for all keys. */
  private static List<TrafficRow> within(ByteString prefix, List<TrafficRow> rows) {
    return rows.stream().filter(row -> isWithin(prefix, row)).toList();
  }

  private static boolean isWithin(ByteString prefix, TrafficRow row) {
    ByteString key = row.getKey();
    if (prefix.isEmpty()) {
      return row.hasKey() && key.isEmpty();
    }
    // Most keys differ in this byte, which spares the object that startsWith makes.
    int last = prefix.size() - 1;
    return last < key.size() && key.byteAt(last) == prefix.byteAt(last) && key.startsWith(prefix);
  }

  private double weight(TrafficRow row) {
    return CostRates.of(row).weightIn(total);
  }

  private double weight(List<TrafficRow> rows) {
    return sum(rows).weightIn(total);
  }

  List<TrafficRow> busiest(Stream<TrafficRow> rows) {
    return rows.sorted(
            Comparator.comparingDouble((TrafficRow row) -> -weight(row))
                .thenComparingLong(row -> -row.getWatches())
                .thenComparing(TrafficRow::getAddress))
        .limit(ROWS_MAX)
        .toList();
  }

  /** Returns one row for each of the busiest callers, with what that caller mostly does. */
  List<TrafficRow> byCaller(List<TrafficRow> rows) {
    return busiest(groups(rows, TrafficRows::caller).map(this::summary));
  }

  /** Returns one row for each of the busiest users, with what that user mostly does. */
  List<TrafficRow> byUser(List<TrafficRow> rows) {
    return byCaller(
        rows.stream()
            .filter(row -> !row.getUser().isEmpty())
            .map(row -> row.toBuilder().clearAddress().clearProgram().build())
            .toList());
  }

  static List<String> caller(TrafficRow row) {
    return List.of(row.getAddress(), row.getUser(), row.getProgram());
  }

  private TrafficRow summary(List<TrafficRow> rows) {
    List<TrafficRow> main =
        groups(rows, TrafficRow::getCall)
            .max(Comparator.comparingDouble(calls -> weight(calls)))
            .orElseThrow();
    TrafficRow.Builder row = merged(rows).setCall(main.getFirst().getCall()).clearKey();
    double most = weight(main) * 2 / 3;
    prefixes(main).stream()
        .filter(prefix -> weight(within(prefix, main)) > most)
        .findFirst()
        .ifPresent(row::setKey);
    return row.build();
  }

  /** Returns the first row with the figures and the members of all. */
  static TrafficRow.Builder merged(List<TrafficRow> rows) {
    Stream<String> members = rows.stream().flatMap(row -> row.getMembersList().stream());
    return sum(rows)
        .setIn(rows.getFirst().toBuilder())
        .setWatches(rows.stream().mapToLong(TrafficRow::getWatches).sum())
        .clearMembers()
        .addAllMembers(members.distinct().sorted().toList());
  }

  /**
   * Returns one row for each of the busiest prefixes.
   *
   * @param nested true if a prefix includes longer ones; false for rows that can be added up
   */
  List<TrafficRow> byPrefix(List<TrafficRow> rows, boolean nested) {
    List<TrafficRow> left = new ArrayList<>(rows);
    List<TrafficRow> sums = new ArrayList<>();
    for (ByteString prefix : prefixes(rows)) {
      List<TrafficRow> own = within(prefix, left);
      if (!own.isEmpty()) {
        sums.add(sum(own).setIn(TrafficRow.newBuilder()).setKey(prefix).build());
      }
      if (!nested) {
        left.removeIf(row -> isWithin(prefix, row));
      }
    }
    return busiest(sums.stream());
  }

  /** Returns the heaviest prefixes and the empty one, the longest first. */
  private List<ByteString> prefixes(List<TrafficRow> rows) {
    LargestPrefixes search = new LargestPrefixes();
    rows.stream()
        .filter(row -> !row.getKey().isEmpty())
        .sorted(
            Comparator.comparing(
                TrafficRow::getKey, ByteString.unsignedLexicographicalComparator()))
        .forEachOrdered(
            row -> search.add(row.getKey(), 1 + (long) (WEIGHT_SCALE * weight(row)), 0));
    return Stream.concat(
            search.finish().stream().map(LargestPrefixes.Ranked::prefix),
            Stream.of(ByteString.EMPTY))
        .distinct()
        .sorted(Comparator.comparingInt(ByteString::size).reversed())
        .toList();
  }
}
