package io.metastore.raft.autopilot;

import io.metastore.backup.ContentHash;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Ancestor;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.LogPosition;
import io.metastore.core.task.TimedCall;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The epochs in an archive, one file for each. None is ever deleted, because a slow writer could
 * then create it again. No call waits long for a silent archive. Thread-safe.
 */
final class EpochFiles implements EpochRules.Archive {
  /** Includes the time in which a small pod loads the client of a bucket. */
  static final Duration CALL_MAX = Duration.ofSeconds(15);

  private static final Duration READING_MAX = Duration.ofMinutes(2);

  private final Location archive;
  private final Location folder;
  // True after a successful trial.
  private volatile boolean exclusive;

  EpochFiles(Location archive) {
    this.archive = archive;
    // Hidden, because scripts take the last name in an archive for its newest series.
    folder = archive.resolve(".epochs");
  }

  @Override
  public String address() {
    return archive.toString();
  }

  @Override
  public Epoch last() throws IOException {
    return TimedCall.run(folder, CALL_MAX, this::readLast);
  }

  private Epoch readLast() throws IOException {
    var files = folder.list().stream().filter(file -> file.name().matches("\\d{19}")).toList();
    if (files.isEmpty()) {
      return Epoch.getDefaultInstance();
    }
    Location file = folder.resolve(files.getLast().name());
    byte[] content = read(file);
    byte[] epoch = Arrays.copyOf(content, Math.max(0, content.length - Long.BYTES));
    if (!Arrays.equals(content, withHash(epoch))) {
      throw new IOException(
          file
              + " is damaged: delete its folder, and start all instances once without the automatic restore");
    }
    return Epoch.parseFrom(epoch);
  }

  @Override
  public boolean create(Epoch next) throws IOException {
    requireExclusive();
    Location file = folder.resolve("%019d".formatted(next.getNumber()));
    byte[] content =
        withHash(next.toBuilder().setTimeMillis(System.currentTimeMillis()).build().toByteArray());
    // A request that was repeated finds the file of its first attempt.
    return TimedCall.run(
        folder, CALL_MAX, () -> file.create(content) || Arrays.equals(read(file), content));
  }

  /** Returns true once the target has refused to create a file twice. */
  boolean isExclusive() {
    return exclusive;
  }

  /** Throws unless the target refuses to create a file twice. Some servers ignore the condition. */
  void requireExclusive() throws IOException {
    Location trial = folder.resolve("trial");
    Callable<Boolean> creates = () -> trial.create(new byte[] {0});
    boolean wasAbsent = !exclusive && TimedCall.run(folder, CALL_MAX, creates);
    if (wasAbsent && TimedCall.run(folder, CALL_MAX, creates)) {
      throw new IOException(
          archive + " ignores If-None-Match, so two clusters could go on: use another target");
    }
    exclusive = true;
  }

  @Override
  public Optional<EpochRules.Data> newest() throws IOException {
    ArchiveChoice choice = TimedCall.run(archive, READING_MAX, () -> ArchiveChoice.in(archive));
    return choice.find(RestorePoint.NEWEST).series().map(EpochFiles::dataOf);
  }

  static EpochRules.Data dataOf(SeriesSummary chosen) {
    LogPosition end = chosen.coverage().orElseThrow().to();
    var ancestors = chosen.origin().getDescent().getAncestorsList();
    return new EpochRules.Data(
        chosen.series().clusterId(),
        end.getIndex(),
        end.getTimeMillis(),
        ancestors.stream().map(Ancestor::getClusterId).toList());
  }

  private static byte[] read(Location file) throws IOException {
    try (InputStream in = file.read()) {
      return in.readAllBytes();
    }
  }

  private static byte[] withHash(byte[] epoch) {
    ByteBuffer content = ByteBuffer.allocate(epoch.length + Long.BYTES);
    return content.put(epoch).putLong(ContentHash.of(epoch)).array();
  }
}
