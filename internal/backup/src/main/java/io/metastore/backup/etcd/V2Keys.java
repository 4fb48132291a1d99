package io.metastore.backup.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.Set;

/**
 * Search for keys of etcd's v2 API. They are not in the database, but in the files {@code *.snap}
 * and in the log. Their paths begin with {@code /1/}, and those of etcd's own records with {@code
 * /0/}. Belongs to one thread.
 */
final class V2Keys {
  private static final String FOLDER = "/1/";

  private boolean found;

  boolean found() {
    return found;
  }

  /** Searches the snapshots in a folder, which have the keys as JSON. */
  void addSnapshots(Path folder) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.snap")) {
      for (Path file : files) {
        try (Scanner text = new Scanner(file, StandardCharsets.ISO_8859_1)) {
          found = found || text.findWithinHorizon("\"Path\":\"" + FOLDER, 0) != null;
        }
      }
    }
  }

  /** Searches a record of the log. A request has its method in field 2, and its path in field 3. */
  void add(WalFile.Item item) throws InvalidProtocolBufferException {
    if (item.type() != WalFile.ENTRY) {
      return;
    }
    Fields entry = Fields.of(item.data());
    boolean changesMembers = entry.number(1) != 0;
    if (!changesMembers) {
      Fields request = Fields.of(entry.bytes(4));
      found |=
          Set.of("PUT", "POST").contains(request.bytes(2).toStringUtf8())
              && request.bytes(3).toStringUtf8().startsWith(FOLDER);
    }
  }
}
