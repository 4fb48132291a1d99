package example.reports;

import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Job that is scheduled on all instances, and runs on one. */
@Component
record ReportJob(
    LockRegistryLeaderInitiator election, Metastore store, ReportProperties properties) {
  private static final Logger LOG = LoggerFactory.getLogger(ReportJob.class);
  private static final String LAST = "/reports/last";

  @Scheduled(cron = "* * * * * *")
  void run() {
    long second = Instant.now().getEpochSecond();
    if (election.getContext().isLeader() && claim(second)) {
      LOG.info("report {}: {}", second, properties.getTitle());
    }
  }

  /** A leader that was paused may not know of its successor yet, so each run is claimed once. */
  private boolean claim(long second) {
    Optional<KeyValue> last = store.get(LAST);
    long revision = last.map(KeyValue::modRevision).orElse(0L);
    Txn claim =
        Txn.when(Compare.modRevision(Keys.one(LAST)).equalTo(revision))
            .then(Put.of(LAST, Long.toString(second)));
    return last.map(entry -> Long.parseLong(entry.valueText()) < second).orElse(true)
        && store.txn(claim).succeeded();
  }
}
