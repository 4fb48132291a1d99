package io.metastore.app.audit;

import com.google.protobuf.ByteString;
import io.metastore.app.config.AuditOptions;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.logging.ProcessOutput;
import io.metastore.app.metrics.Instruments;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DirectoryAccess;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Audit log with a bounded queue, and a thread that writes the queue to the file. Thread-safe. */
public final class AuditWriter implements AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);
  private static final int QUEUE_BYTES_MAX = 4 << 20;
  private static final int RESERVED_BYTES = 1 << 20;
  private static final int BATCH_BYTES = 64 << 10;
  private static final Duration CLOSE_MAX = Duration.ofSeconds(1);

  /** Lost lines are reported after this time, even if no other line comes. */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  // An empty array ends the thread.
  private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();
  private final Semaphore freeBytes = new Semaphore(QUEUE_BYTES_MAX);
  private final RefusalBudget refusals = new RefusalBudget(System.nanoTime());
  private final TaskScope scope =
      TaskScope.open("audit", failure -> LOG.error("audit log has stopped", failure));
  private final AuditTarget file;
  private final List<ByteString> prefixes;
  private final Counter lost;
  // The thread owns both fields.
  private long lostInFile;
  private boolean failing;

  private AuditWriter(AuditOptions options, PrometheusRegistry registry) throws IOException {
    OutputStream standard = ProcessOutput.at(options.file()).orElse(null);
    file = standard == null ? new AuditFile(options) : standard::write;
    prefixes = options.prefixes().stream().map(ByteString::copyFromUtf8).toList();
    lost =
        new Instruments(registry)
            .counter(
                "metastore_audit_lines_lost_total",
                "Lines that the audit log lacks because of a flood of refusals, or because its disk was too slow, full or broken.");
  }

  /**
   * Opens the audit log of a member, which may be {@link #OFF}.
   *
   * @throws StartException if the file cannot be written
   */
  public static AuditLog open(ServerConfig config, PrometheusRegistry registry)
      throws StartException {
    AuditOptions options = config.service().log().audit().orElse(null);
    if (options == null) {
      return OFF;
    }
    try {
      AuditWriter writer = new AuditWriter(options, registry);
      // A platform thread, because a stalled disk would hold the carrier of a virtual one.
      writer.scope.forkPlatform("write", writer::run);
      return writer;
    } catch (IOException e) {
      throw new StartException(
          "audit-log",
          options.file().toString(),
          "cannot be written: " + FileErrors.describe(e) + DirectoryAccess.advice(options.file()),
          e);
    }
  }

  @Override
  public List<ByteString> prefixes() {
    return prefixes;
  }

  @Override
  public void add(AuditLine line) {
    byte[] bytes = line.encode();
    boolean admitted = !line.hasLowPriority() || freeBytes.availablePermits() > RESERVED_BYTES;
    AuditedCaller refused = line.refusedCaller();
    if (admitted
        && (refused == null || refusals.tryTake(refused, bytes.length, System.nanoTime()))
        && freeBytes.tryAcquire(bytes.length)) {
      queue.add(bytes);
    } else {
      lost.inc();
    }
  }

  private void run() throws IOException, InterruptedException {
    try (file) {
      for (boolean open = true; open; ) {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        int lines = 0;
        byte[] line = queue.poll(REPORT_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        while (line != null) {
          open = line.length > 0;
          lines += open ? 1 : 0;
          batch.writeBytes(line);
          line = open && batch.size() < BATCH_BYTES ? queue.poll() : null;
        }
        freeBytes.release(batch.size());
        write(batch, lines);
      }
    }
  }

  private void write(ByteArrayOutputStream batch, int lines) {
    long gap = lost.getLongValue() - lostInFile;
    if (gap > 0) {
      batch.writeBytes(
          new AuditLine("LinesLost", AuditLine.Outcome.FAILED).with("count", gap).encode());
    }
    if (batch.size() == 0) {
      return;
    }
    try {
      file.append(batch.toByteArray());
      lostInFile += gap;
      failing = false;
    } catch (IOException e) {
      lost.inc(lines);
      if (!failing) {
        LogLine.warn(LOG)
            .addKeyValue("because", FileErrors.describe(e))
            .log("audit log loses lines until its file can be written again");
      }
      failing = true;
    }
  }

  /** Leaves a stalled thread behind. An interrupt would wait for the thread's write to end. */
  @Override
  public void close() {
    queue.add(new byte[0]);
    if (!scope.awaitEnd(CLOSE_MAX)) {
      LOG.warn("the disk of the audit log is too slow, stopping without the last lines");
    }
  }
}
