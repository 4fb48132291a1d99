package io.metastore.raft;

import io.metastore.backup.BackupSink;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.options.EngineOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Result of the salvage of a member with RocksDB. */
record Salvaged(Set<String> keys, List<String> missing) implements BackupSink {
  static Salvaged from(Path data, Path temp) throws Exception {
    Salvaged salvaged = new Salvaged(new TreeSet<>(), new ArrayList<>());
    var engine = new EngineOptions(Nodes.provider("rocksdb"), Map.of());
    try (StoppedMember member =
        StoppedMember.salvage(
            data,
            engine,
            Files.createTempDirectory(temp, "scratch"),
            key -> new String(key, StandardCharsets.UTF_8),
            salvaged.missing::add)) {
      member.contents().copyTo(salvaged);
    }
    return salvaged;
  }

  @Override
  public void lease(BackupLease lease) {}

  @Override
  public void version(BackupVersion version) {
    keys.add(version.getKeyValue().getKey().toStringUtf8());
  }
}
