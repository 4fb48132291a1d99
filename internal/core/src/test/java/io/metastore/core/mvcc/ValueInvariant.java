package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Check that VALUES has exactly the values that headers name, and that each has one header. */
public final class ValueInvariant {
  private ValueInvariant() {}

  /** Checks a view, and returns the number of its separate values. */
  public static int check(StorageView view) {
    List<Revision> named = new ArrayList<>();
    for (Keyspace keyspace : List.of(Keyspace.CURRENT, Keyspace.VERSIONS)) {
      try (Cursor rows = view.scan(keyspace, KeyRange.all(), ScanDirection.FORWARD)) {
        while (rows.next()) {
          if (KeyRecord.isHeader(rows.value())) {
            named.add(KeyRecord.decode(rows.value()).modRevision());
          }
        }
      }
    }
    Collections.sort(named);
    List<Revision> stored = new ArrayList<>();
    try (Cursor rows = view.scan(Keyspace.VALUES, KeyRange.all(), ScanDirection.FORWARD)) {
      while (rows.next()) {
        stored.add(Revision.decode(ByteBuffer.wrap(rows.key())));
      }
    }
    assertEquals(named, stored, "the values that headers name, and those in VALUES");
    return stored.size();
  }
}
