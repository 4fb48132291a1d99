package example.reports;

import static org.awaitility.Awaitility.await;

import io.metastore.api.Metastore;
import io.metastore.junit.MetastoreTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = "instance=1")
@MetastoreTest
class ReportsTest {
  @Autowired Metastore store;
  @Autowired ReportProperties properties;

  @Test
  void titleFollowsTheStore() {
    store.put("/config/reports/report.title", "Stock");
    await().atMost(Duration.ofMinutes(2)).until(() -> properties.getTitle().equals("Stock"));
  }
}
