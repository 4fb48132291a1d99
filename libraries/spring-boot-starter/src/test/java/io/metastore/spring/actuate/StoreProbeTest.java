package io.metastore.spring.actuate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Health of an embedded store. */
@Tag("long")
final class StoreProbeTest {
  @Test
  void fullStoreStaysUpAndShowsItsAlarm() {
    try (Metastore store = Metastore.inMemory().withQuota(1).open()) {
      assertThrows(MetastoreException.class, () -> store.put("key", "value"));
      assertEquals(1, store.admin().alarms().size());
      StoreProbe probe = StoreProbe.of(store, null);
      assertEquals("UP", probe.status(), probe::toString);
      assertTrue(String.valueOf(probe.details().get("alarms")).contains("NOSPACE"));
    }
  }
}
