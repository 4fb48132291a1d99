package io.metastore.core.txn;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Compare;
import io.metastore.core.message.KeyValue;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.range.RangeReader;
import java.util.List;

/** Evaluation of a transaction's conditions. */
final class Compares {
  private static final KeyValue ABSENT = KeyValue.getDefaultInstance();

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
            state, compare.getKey(), compare.getRangeEnd(), part, kv -> holds(compare, kv))
        // An absent key has no value to compare, so neither "equal" nor "not equal" holds.
        .orElseGet(() -> !ofValue && holds(compare, ABSENT));
  }

  private static boolean holds(Compare compare, KeyValue kv) {
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
          case LEASE -> Long.compare(kv.getLease(), compare.getLease());
          case VALUE ->
              ByteString.unsignedLexicographicalComparator()
                  .compare(kv.getValue(), compare.getValue());
          case UNRECOGNIZED -> 0;
        };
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
