package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Small file in a data directory with a fact about the member's cluster. It begins with the id of
 * that cluster, so it ends when the directory goes to another one. Earlier releases ignore it.
 */
public enum ClusterNote {
  /** The member has run with automatic membership. */
  INSTANCE("automatic-member"),
  /** The member began empty, and has never caught up. The text is its id. */
  NEWCOMER("newcomer"),
  /** The history has the default limit. The text says since when. */
  HISTORY("history-limit"),
  /** The cluster began with a backup. The text is the hash of the backup's contents. */
  RESTORED("restored-from"),

  /** The server has demanded certificates of its clients at its last start. */
  CERTIFICATES("client-certificates"),

  /** The members prove a key to each other. The text has the key. */
  PEER_KEY(MemberFiles.PEER_KEY);

  private final String file;

  ClusterNote(String file) {
    this.file = file;
  }

  /** Returns the text; empty if the directory has no such note about its present cluster. */
  public Optional<String> read(Path directory) throws StartException {
    if (!Files.isRegularFile(directory.resolve(file)) || !DataDirectory.holdsMember(directory)) {
      return Optional.empty();
    }
    String prefix = MemberIds.hex(DataDirectory.owner(directory).orElseThrow().clusterId()) + " ";
    try {
      return SealedFile.read(directory.resolve(file))
          .map(content -> new String(content, StandardCharsets.UTF_8))
          .filter(text -> text.startsWith(prefix))
          .map(text -> text.substring(prefix.length()));
    } catch (IOException e) {
      throw DataDirectory.unusable(directory, "cannot be read", e);
    }
  }

  /** Writes the note durably. */
  public void write(Path directory, long cluster, String text) throws IOException {
    SealedFile.writeText(directory.resolve(file), MemberIds.hex(cluster) + " " + text);
    ClosedFolders.close(directory.resolve(file));
  }

  /** Deletes the note durably, if there is one. */
  public void delete(Path directory) throws IOException {
    if (Files.deleteIfExists(directory.resolve(file))) {
      DurableFiles.syncDirectory(directory);
    }
  }
}
