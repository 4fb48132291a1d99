package io.metastore.app.grpc;

import io.grpc.MethodDescriptor;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.FakeNode;
import io.metastore.app.account.Accounts;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.http.UnreadResponses;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.task.TaskScope;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** Methods without a server, whose memory the test chooses. */
final class TestMethods implements AutoCloseable {
  final OpenStreams streams = new OpenStreams(() -> true, Duration.ofMinutes(1));
  final PrometheusRegistry registry = new PrometheusRegistry();
  private final TaskScope transfers = TaskScope.openIndependent("transfers");
  final Methods table;

  TestMethods(MemoryPool input, UnreadResponses output) {
    FakeNode node = new FakeNode();
    var callers =
        new Callers(
            node.auth(),
            new Callers.Credentials(node.auth(), null),
            node.store(),
            new Accounts(),
            Currency.ALWAYS,
            false,
            AuditLog.OFF);
    var requests = new IncomingRequests(0, 128, input, input);
    var resources =
        new CallResources(requests, output, output, new Semaphore(0), streams, transfers);
    var metrics = new CallMetrics(registry);
    table =
        new Methods(
            callers, () -> false, () -> true, resources, Duration.ofMinutes(1), metrics, Map.of());
  }

  CallMetrics.Method counters(MethodDescriptor<?, ?> method) {
    return table.metrics().method(method);
  }

  @Override
  public void close() {
    transfers.close();
    streams.close();
  }
}
