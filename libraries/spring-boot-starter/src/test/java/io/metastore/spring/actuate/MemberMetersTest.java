package io.metastore.spring.actuate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class MemberMetersTest {
  private static String text(int puts, String peer) {
    return """
    # TYPE etcd_puts_total counter
    etcd_puts_total %d.0
    # TYPE etcd_peers gauge
    etcd_peers{Remote="%s"} +Inf
    """
        .formatted(puts, peer);
  }

  @Test
  void countersOutlastARestartAndSeriesComeAndGo() {
    AtomicReference<String> text = new AtomicReference<>(text(5, "old"));
    MemberMeters binder = new MemberMeters(text::get, Duration.ZERO);
    MeterRegistry meters = new SimpleMeterRegistry();
    binder.bindTo(meters);
    text.set(text(2, "a \\\"b"));

    assertEquals(7, meters.get("etcd.puts").functionCounter().count());
    assertEquals(1, meters.get("etcd.peers").gauges().size());
    assertEquals(
        Double.POSITIVE_INFINITY, meters.get("etcd.peers").tag("Remote", "a \"b").gauge().value());
  }
}
