package io.metastore.raft.embedded;

import io.metastore.api.file.ClosedFolders;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Random cluster token of an embedded store with one member. Without it, all such stores would have
 * the same ids. The token is created once in a data directory and used until the member has its
 * ids.
 */
final class ClusterToken {
  private static final String FILE = "token";

  private ClusterToken() {}

  /**
   * Returns the token for a directory, and creates it for a new member.
   *
   * @param otherwise token for a member that has its ids already, and for a directory that the
   *     start will refuse
   */
  static String of(Path directory, String otherwise) throws IOException {
    if (DataDirectory.holdsMember(directory)
        || (Files.isDirectory(directory) && !Files.isWritable(directory))) {
      return otherwise;
    }
    Path file = directory.resolve(FILE);
    if (Files.exists(file)) {
      return Files.readString(file);
    }
    ClosedFolders.createNamed(directory);
    if (!MemberFiles.isVacant(directory)) {
      return otherwise;
    }
    String token = UUID.randomUUID().toString();
    ClosedFolders.close(Files.writeString(file, token));
    return token;
  }
}
