package io.metastore.raft.explorer;

import com.google.protobuf.ByteString;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Two backups of a cluster of one member. They have the same keys and revision, but different
 * positions in the log.
 */
record Backups(Path earlier, Path later) {
  /** Creates the backups in a folder. */
  static Backups create(Path folder) throws Exception {
    Backups backups = new Backups(folder.resolve("earlier.backup"), folder.resolve("later.backup"));
    DeleteRangeRequest nothing =
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("missing")).build();
    try (Node node =
        Node.start(Nodes.withoutPeers(Nodes.options(folder.resolve("source"), "memory")))) {
      if (!node.awaitReady(Nodes.TIMEOUT)) {
        throw new IllegalStateException("the source of the backups is not ready");
      }
      var _ = Nodes.get(node.store().put(Clients.putOf("restored", "v"), Nodes.TIMEOUT));
      save(node, backups.earlier);
      for (int i = 0; i < 20; i++) {
        var _ = Nodes.get(node.store().deleteRange(nothing, Nodes.TIMEOUT));
      }
      save(node, backups.later);
    }
    return backups;
  }

  private static void save(Node node, Path file) throws Exception {
    try (OutputStream out = Files.newOutputStream(file)) {
      node.store().writeSnapshot(out).get();
    }
  }

  /** Fills the empty directory of a founder. */
  static void restore(Member member, Path backup) throws IOException, StartException {
    NodeOptions options = member.options();
    var _ =
        new MemberRestore(
                member.name(),
                options.member().dataDirectory(),
                options.engine(),
                options.cluster())
            .run(BackupFile.open(backup), 0);
  }
}
