package io.metastore.app.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmCompilationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryPoolAllocationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmNativeMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.LongAdder;

/**
 * Metrics of the process, with etcd's names. All are gauges, even those that only increase, because
 * the metrics library appends {@code _total} to the name of a counter and etcd does not.
 * Thread-safe.
 */
public final class ProcessGauges {
  private final LongAdder healthy = new LongAdder();
  private final LongAdder unhealthy = new LongAdder();

  /** Registers the metrics. */
  public ProcessGauges(PrometheusRegistry registry) {
    Instruments metrics = new Instruments(registry);
    metrics.polledGauge(
        "etcd_server_health_success",
        "The total number of successful health checks",
        healthy::doubleValue);
    metrics.polledGauge(
        "etcd_server_health_failures",
        "The total number of failed health checks",
        unhealthy::doubleValue);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      metrics.polledGauge(
          "os_fd_used", "The number of used file descriptors.", system::getOpenFileDescriptorCount);
      metrics.polledGauge(
          "os_fd_limit", "The file descriptor limit.", system::getMaxFileDescriptorCount);
    }
  }

  /** Registers the library's metrics of the JVM. */
  public static void registerJvm(PrometheusRegistry registry) {
    JvmThreadsMetrics.builder().register(registry);
    JvmBufferPoolMetrics.builder().register(registry);
    JvmClassLoadingMetrics.builder().register(registry);
    JvmCompilationMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryPoolAllocationMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    // The library would find this out through JMX, which costs a tenth of the server's start.
    if (ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(option -> option.contains("NativeMemoryTracking"))) {
      JvmNativeMemoryMetrics.builder().register(registry);
    }
  }

  /** Counts a health check. */
  public void healthChecked(boolean passed) {
    (passed ? healthy : unhealthy).increment();
  }
}
