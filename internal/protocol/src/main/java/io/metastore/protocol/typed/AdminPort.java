package io.metastore.protocol.typed;

import io.metastore.api.LeaderChange;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.Member;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.StatusResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Port for the parts of the administration that are more than one call to any member. Thread-safe.
 * Futures behave like those of {@link StorePort}; the other methods block, and throw a {@link
 * io.metastore.api.error.MetastoreException}.
 */
public interface AdminPort {
  /** Asks the leader to hand over to another member. */
  CompletableFuture<?> moveLeader(Member leader, MoveLeaderRequest request, Duration timeout);

  /** Returns the state of one member. May block. */
  CompletableFuture<StatusResponse> statusOf(Member member, Duration timeout);

  /** Returns the state of the member at one of the store's endpoints. May block. */
  CompletableFuture<StatusResponse> statusAt(URI endpoint, Duration timeout);

  /** Returns the leader as the answering member knows it. */
  CompletableFuture<LeaderChange> leader(Duration timeout);

  /** Writes a current snapshot to a stream, which stays open. */
  void writeSnapshot(OutputStream out, Duration timeout) throws IOException;

  /** Returns a stream to a file in a folder that fails before it takes a local member's reserve. */
  default OutputStream guard(OutputStream file, Path folder) {
    return file;
  }

  /** Changes users or roles. A password in the command is not hashed yet. May block. */
  CompletableFuture<?> change(AuthCommand command, Duration timeout);

  /** Returns the metrics of a member in this JVM as text. The default refuses. */
  default String metrics() {
    throw new RefusedException(
        ErrorCode.NOT_CAPABLE, "servers have their metrics at the path /metrics");
  }
}
