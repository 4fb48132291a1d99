package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.SnapshotRequest;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Routine step of an operator while clients work. */
enum Disturbance {
  NOTHING,
  BACKUP,
  COMPACTION,
  RESTART,
  KILL;

  /** Lets the clients begin first. */
  private static final long DELAY_MILLIS = 300;

  /** Draws a disturbance, which is nothing in a given number of cases to one. */
  static Disturbance draw(Decks decks, String deck, int odds) {
    return decks.deal(deck + " is calm", IntStream.rangeClosed(0, odds).boxed().toList()) > 0
        ? NOTHING
        : decks.deal(deck + " disturbance", List.of(BACKUP, COMPACTION, RESTART, KILL));
  }

  /**
   * Takes the step at the member of a client.
   *
   * @param oldestNeeded oldest revision that the clients read
   */
  void run(Client root, long oldestNeeded) throws Exception {
    TimeUnit.MILLISECONDS.sleep(this == NOTHING ? 0 : DELAY_MILLIS);
    switch (this) {
      case NOTHING -> {}
      case BACKUP -> assertTrue(root.retry(Disturbance::backUp), "the checksum of a snapshot");
      case COMPACTION ->
          root.ensure(
              KVGrpc.getCompactMethod(),
              CompactionRequest.newBuilder().setRevision(oldestNeeded).setPhysical(true).build(),
              ErrorCode.COMPACTED);
      case RESTART, KILL -> root.member().restart(this == KILL, root.member().flags());
    }
  }

  /** Returns true if the last response of a snapshot is the checksum of the other ones. */
  private static boolean backUp(Connection connection) throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    AtomicReference<ByteString> last = new AtomicReference<>(ByteString.EMPTY);
    connection.stream(
        MaintenanceGrpc.getSnapshotMethod(),
        SnapshotRequest.getDefaultInstance(),
        response -> {
          digest.update(last.getAndSet(response.getBlob()).asReadOnlyByteBuffer());
          return true;
        });
    return ByteString.copyFrom(digest.digest()).equals(last.get());
  }
}
