package io.metastore.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.error.MetastoreException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@MetastoreTest(members = 3, tls = true)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ThreeMembersTlsIT {
  @Test
  void onlyClientsWithACertificateAreServed(TestStore store, Metastore client) {
    Patient.put(client, "/seen", "1");
    assertEquals("1", Patient.get(store.members().getLast().store(), "/seen"));
    assertTrue(store.endpoint().startsWith("https://"));
    RemoteSetup stranger =
        Metastore.remote(store.endpoint())
            .withTls(TlsSource.trustingPem(store.certificates().orElseThrow().authority()))
            .withRequestTimeout(Duration.ofSeconds(1));
    try (Metastore refused = stranger.connect()) {
      assertThrows(MetastoreException.class, () -> refused.get("/seen"));
    }
  }
}
