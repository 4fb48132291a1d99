package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class CallNeedsIT {
  /** Test of the table itself: without another entry, a call has the same needs as in etcd. */
  @Test
  void callsOfEtcdNeedWhatTheTableSays(@TempDir Path folder) throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = ReferenceEtcd.start(folder);
        CallNeedsClient client = new CallNeedsClient(etcd.port())) {
      Stream<Executable> checks =
          CallNeeds.all().stream()
              .map(
                  row ->
                      () ->
                          assertEquals(
                              client.expected(needInEtcd(row)),
                              client.refusals(row),
                              row.method().getFullMethodName() + " " + row.request()));
      assertAll(checks);
    }
  }

  /** Every etcd ends a forbidden Observe without an error. */
  private static CallNeeds.Need needInEtcd(CallNeeds.Row row) {
    if (KnownDifference.OLD_ETCD || row.method().getFullMethodName().endsWith("/Observe")) {
      return row.before();
    }
    return KnownDifference.BEFORE_3_6 ? row.between() : row.need();
  }
}
