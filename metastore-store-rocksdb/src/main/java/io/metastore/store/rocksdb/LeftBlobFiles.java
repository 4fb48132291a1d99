package io.metastore.store.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Blob files that the last run has left. RocksDB never deletes one without a footer ({@code
 * ShouldKeepFooterlessBlobFile}), so each interrupted flush or merge would keep its space for ever.
 */
record LeftBlobFiles(Path directory, List<Path> files) {
  /** Lists the files before the database opens, because its merges then begin new ones. */
  static LeftBlobFiles in(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return new LeftBlobFiles(
          directory, all.filter(file -> BlobFile.isBlob(file.toString())).toList());
    }
  }

  /** Deletes those that the open database does not use. */
  void deleteUnused(Database database) {
    Set<Path> used = new HashSet<>(FileChecks.dataFiles(directory, database));
    for (Path file : files) {
      if (!used.contains(file)) {
        // RocksDB may be deleting it too. After a failure, the next start tries again.
        var _ = file.toFile().delete();
      }
    }
  }
}
