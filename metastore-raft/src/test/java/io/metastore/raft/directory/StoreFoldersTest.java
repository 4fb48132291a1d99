package io.metastore.raft.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreFoldersTest {
  @Test
  void onlyStoresThatComeOrGoCountAsBorrowedRoom(@TempDir Path directory) throws IOException {
    int megabytes = 1;
    for (String name : List.of("store", "incoming", "store-2", "store-20270101")) {
      Files.write(
          Files.createDirectory(directory.resolve(name)).resolve("file"),
          new byte[megabytes << 20]);
      megabytes *= 2;
    }
    assertEquals(
        1 + 2, new StoreFolders(directory).bytesBeside(directory.resolve("store-2")) >> 20);
  }
}
