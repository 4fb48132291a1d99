package io.metastore.raft.options;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.options.ClusterEntry.IdSource;
import io.metastore.raft.options.ClusterEntry.Right;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterEntryTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # way,           ids,       founds, provisionally, adds itself, promotes itself, accepts
          FOUND,           DERIVED,   true,   false,         false,       false,           false
          FOUND_BY_MAJORITY, DERIVED, true,   false,         false,       false,           false
          ADDED,           LOOKED_UP, false,  false,         false,       false,           false
          FOUND_OR_FAIL,   VERIFIED,  true,   true,          false,       false,           true
          FOUND_OR_JOIN,   REQUESTED, true,   true,          true,        true,            true
          JOIN,            REQUESTED, false,  true,          true,        true,            true
          JOIN_AS_LEARNER, REQUESTED, false,  true,          true,        false,           true
          REPLICA,         REQUESTED, false,  true,          true,        false,           false
          """)
  void eachWayDecidesAsItsRowSays(ClusterEntry way, IdSource ids, ArgumentsAccessor row) {
    assertEquals(ids, way.idSource());
    assertEquals(row.getBoolean(2), way.may(Right.FOUND));
    assertEquals(row.getBoolean(3), way.foundsProvisionally());
    assertEquals(row.getBoolean(4), way.addsItself());
    assertEquals(row.getBoolean(5), way.may(Right.PROMOTE_ITSELF));
    assertEquals(row.getBoolean(6), way.may(Right.ACCEPT_JOINS));

    ClusterOptions options = ClusterOptions.ofNew(Map.of(), "token").withEntry(way);
    assertEquals(row.getBoolean(2), !options.joining());
    assertEquals(row.getBoolean(4), way.addsItself());
  }
}
