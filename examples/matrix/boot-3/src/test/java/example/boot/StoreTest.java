package example.boot;

import example.probe.Probe;
import io.metastore.api.Metastore;
import io.metastore.junit.MetastoreTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@MetastoreTest
class StoreTest {
  @Test
  void storeAnswersWithBootsVersionsOfNettyAndJunit(Metastore client) {
    Probe.use(client.withTimeout(Duration.ofMinutes(2)));
  }
}
