package io.metastore.app.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.StatusRequest;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version that {@code etcdctl snapshot save} prints as that of the server. */
final class SnapshotVersionTest {
  @Test
  void aSnapshotStatesTheStorageVersionOfTheStatus(@TempDir Path temp) throws Exception {
    try (OurNode node = OurNode.start(temp, "memory")) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", node.port()).usePlaintext().build();
      try {
        var server = MaintenanceGrpc.newBlockingStub(channel).withWaitForReady();
        Set<String> versions = new HashSet<>();
        server
            .snapshot(SnapshotRequest.getDefaultInstance())
            .forEachRemaining(piece -> versions.add(piece.getVersion()));
        assertEquals(
            Set.of(server.status(StatusRequest.getDefaultInstance()).getStorageVersion()),
            versions);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
