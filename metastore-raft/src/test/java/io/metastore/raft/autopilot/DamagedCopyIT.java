package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.core.message.PutRequest;
import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.NodeOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data that an instance has set aside, with damage in their log. */
final class DamagedCopyIT {
  @Test
  void aRecoveryCanUseACopyWhoseStoreHasTheDamagedEntries(@TempDir Path temp) throws Exception {
    Path data = temp.resolve("data");
    NodeOptions options = Nodes.withoutPeers(Nodes.options(data, "rocksdb"));
    try (Node node = Nodes.startReady(options)) {
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
      Nodes.get(node.store().put(put, Nodes.TIMEOUT));
    }
    DataDirectory.Identity owner = DataDirectory.owner(data).orElseThrow();
    SetAside.move(data, owner.memberId());
    Copies copies = new Copies(options);
    Copies.Copy intact = copies.bestAside(owner.clusterId()).orElseThrow();

    try (Stream<Path> files = Files.walk(intact.folder())) {
      Path first =
          files
              .filter(file -> file.toFile().getName().startsWith("log_"))
              .sorted()
              .toList()
              .getFirst();
      Files.writeString(first, "Z".repeat(16), StandardOpenOption.WRITE);
    }
    assertEquals(Optional.of(intact), copies.bestAside(owner.clusterId()));
  }
}
