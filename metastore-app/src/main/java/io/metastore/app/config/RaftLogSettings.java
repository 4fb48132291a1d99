package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.CLUSTER;
import static io.metastore.app.config.value.Setting.Group.STORAGE;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.options.RaftLogOptions;
import java.nio.file.Path;
import java.util.List;

/** Settings of the Raft log: its place, its transport, and how safe it is. */
final class RaftLogSettings {
  static final Setting<Path> WAL_DIR =
      new Setting<>(
          "wal-dir",
          STORAGE,
          "path",
          "",
          Parsers.path(),
          "Directory for the Raft log, for example on a faster disk. Set it at the first start;"
              + " the data directory remembers it. Default: in the data directory");
  static final Setting<Boolean> UNSAFE_NO_FSYNC =
      Setting.offByDefault(
          "unsafe-no-fsync",
          STORAGE,
          "Acknowledge writes before they are on the disk. For tests only: a crash of the machine"
              + " loses data.");

  static final Setting<String> PEER_TRANSPORT =
      new Setting<>(
          "peer-transport",
          CLUSTER,
          "name",
          RaftLogOptions.DEFAULT.peerTransport(),
          Parsers.text(),
          "Transport between the members: builtin, or grpc for that of Apache Ratis. All members"
              + " need the same.");

  static final List<Setting<?>> ALL = List.of(WAL_DIR, UNSAFE_NO_FSYNC, PEER_TRANSPORT);

  /** Warning about a log that is not synced, for the start of the server. */
  static final String UNSAFE =
      "writes are acknowledged before they are on the disk: if this machine crashes or loses power,"
          + " acknowledged writes are lost, and this member may refuse to start";

  private RaftLogSettings() {}
}
