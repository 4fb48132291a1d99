package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.MirrorGrpc;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorEnd;
import io.metastore.core.message.MirrorPiece;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code status} and the console say about the target of a migration. */
final class MigrationVerdictIT {
  @TempDir private Path folder;

  private static MirrorCommand.Builder after(int commands) {
    return MirrorCommand.newBuilder().setSource(1).setAfter(commands);
  }

  private static void send(int port, MirrorCommand.Builder command) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      assertEquals(
          command.getAfter() + 1,
          MirrorGrpc.newBlockingStub(channel).change(command.build()).getState().getCommands());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void bothNameTheMigrationUntilItsCutOver() throws Exception {
    try (ServerProcess target = ServerProcess.start(folder, "--storage=memory")) {
      int port = target.clientPort();
      Verdicts verdicts = new Verdicts(port, false);

      send(
          port,
          after(0)
              .setClear(MirrorClear.newBuilder().setCompactedRevision(-1).setPurgedRevision(-1)));
      String status =
          verdicts.awaitStatus(
              port, 2, verdicts.awaitConsole(port, "critical", "not completed its copy"));
      assertFalse(status.contains("Reads through"), status);

      send(
          port,
          after(1).setPiece(MirrorPiece.newBuilder().setRevision(1).setCompactedRevision(-1)));
      verdicts.awaitStatus(port, 0, verdicts.awaitConsole(port, "healthy", "refuses writes"));

      send(port, after(2).setEnd(MirrorEnd.getDefaultInstance()));
      status = verdicts.awaitStatus(port, 0, "HEALTHY");
      assertFalse(status.contains("migration"), status);
    }
  }
}
