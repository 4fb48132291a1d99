package io.metastore.raft.ratis.file;

import io.metastore.api.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;

/** Creation of the files of a log, which Ratis then opens. Stateless. */
public final class NewLog {
  private NewLog() {}

  /**
   * Creates a log without entries, durably.
   *
   * @param member folder of the log; must not exist
   */
  public static void create(Path member) throws IOException {
    create(member, RaftStorageMetadata.getDefault());
  }

  /**
   * Creates a log with entries, durably. The first one is a configuration. Its index is greater
   * than 0, so that a member with an empty store needs a snapshot and not only the log.
   *
   * @param member folder of the log; must not exist
   */
  public static void create(Path member, List<LogEntryProto> entries) throws IOException {
    LogEntryProto configuration = entries.getFirst();
    create(member, RaftStorageMetadata.valueOf(entries.getLast().getTerm(), null));
    Path folder = member.resolve(LogFiles.CURRENT);
    LogSegmentFile.create(folder, entries);
    // Forces the folder, too.
    SealedFile.write(folder.resolve(LogFiles.CONFIGURATION), configuration.toByteArray());
  }

  private static void create(Path member, RaftStorageMetadata metadata) throws IOException {
    try (RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(member.toFile())
            .setOption(RaftStorage.StartupOption.FORMAT)
            .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
            .build()) {
      storage.initialize();
      storage.getMetadataFile().persist(metadata);
    }
    DurableFiles.syncDirectory(member);
    DurableFiles.syncName(member);
  }
}
