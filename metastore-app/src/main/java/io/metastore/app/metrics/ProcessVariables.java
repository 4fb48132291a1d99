package io.metastore.app.metrics;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.protocol.text.JsonText;
import io.metastore.raft.options.DescriptorShares;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Variables of this process as JSON, with the names of Go's package expvar, which etcd uses. Of
 * Go's memory statistics it has those that a JVM has too. Everybody may read them, so the command
 * line is left out: it may contain secrets.
 */
public final class ProcessVariables {
  private ProcessVariables() {}

  /** Returns the present values. */
  public static String json() {
    return JsonText.object(ProcessVariables::write) + "\n";
  }

  private static void write(JsonGenerator json) throws IOException {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    long heapUsed = memory.getHeapMemoryUsage().getUsed();
    long heapSize = memory.getHeapMemoryUsage().getCommitted();
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    json.writeNumberField("file_descriptor_limit", DescriptorShares.ofProcess().limit());
    json.writeObjectFieldStart("memstats");
    json.writeNumberField("Alloc", heapUsed);
    json.writeNumberField("Sys", heapSize + memory.getNonHeapMemoryUsage().getCommitted());
    json.writeNumberField("HeapAlloc", heapUsed);
    json.writeNumberField("HeapSys", heapSize);
    json.writeNumberField(
        "NumGC", collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum());
    json.writeNumberField(
        "PauseTotalNs",
        TimeUnit.MILLISECONDS.toNanos(
            collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum()));
    json.writeEndObject();
  }
}
