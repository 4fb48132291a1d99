package io.metastore.core.txn;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Compare;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.SeparateValues;
import io.metastore.core.mvcc.range.RangeReader;
import java.util.List;

/** Evaluation of a transaction's conditions. */
final class Compares {
  private Compares() {}

  /** Returns true if all conditions hold, or if there are none. */
  static boolean hold(ReadState state, List<Compare> compares) {
    return compares.stream().allMatch(compare -> holds(state, compare));
  }

  /** Returns true if a condition holds. For a range, it must hold for every key in it. */
  private static boolean holds(ReadState state, Compare compare) {
    boolean ofValue = compare.getTarget() == Compare.CompareTarget.VALUE;
    RecordPart part = ofValue ? RecordPart.WHOLE : RecordPart.METADATA;
    return RangeReader.allMatch(
            state,
            compare.getKey(),
            compare.getRangeEnd(),
            part,
            (key, record) -> holds(compare, order(state, compare, key, record)))
        // An absent key has no value to compare, so neither "equal" nor "not equal" holds.
        .orElseGet(() -> !ofValue && holds(compare, order(compare, 0, 0, 0, 0)));
  }

  private static int order(ReadState state, Compare compare, byte[] key, KeyRecord record) {
    if (compare.getTarget() != Compare.CompareTarget.VALUE) {
      return order(
          compare,
          record.version(),
          record.createRevision(),
          record.modRevision().main(),
          record.lease());
    }
    boolean ofEquality =
        compare.getResult() == Compare.CompareResult.EQUAL
            || compare.getResult() == Compare.CompareResult.NOT_EQUAL;
    // Values of different lengths are unequal, so the stored one need not be loaded.
    return ofEquality && record.valueLength() != compare.getValue().size()
        ? 1
        : ByteString.unsignedLexicographicalComparator()
            .compare(SeparateValues.value(state.view(), key, record), compare.getValue());
  }

  private static int order(Compare compare, long version, long create, long mod, long lease) {
    return switch (compare.getTarget()) {
      case VERSION -> Long.compare(version, compare.getVersion());
      case CREATE -> Long.compare(create, compare.getCreateRevision());
      case MOD -> Long.compare(mod, compare.getModRevision());
      case LEASE -> Long.compare(lease, compare.getLease());
      case VALUE, UNRECOGNIZED -> 0;
    };
  }

  private static boolean holds(Compare compare, int order) {
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      // As in etcd, an unknown relation always holds.
      case UNRECOGNIZED -> true;
    };
  }
}
