package io.metastore.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DatabasePlaceholderTest {
  private static final List<String> FILES = List.of("wal/0.wal", "snap/1.snap", "snap/db");

  @TempDir private Path data;

  private Path takenOver(String content) throws IOException {
    Path member = data.resolve("member");
    Files.createDirectories(member.resolve("wal"));
    Files.createDirectories(member.resolve("snap"));
    for (String file : FILES) {
      Files.writeString(member.resolve(file), content);
    }
    AdoptionMark.write(data);
    return member;
  }

  private void assertAside(String content, String folder) throws IOException {
    assertTrue(DatabasePlaceholder.isIn(data));
    assertFalse(EtcdDirectory.isOne(data));
    for (String file : FILES) {
      assertEquals(content, Files.readString(data.resolve(folder).resolve(file)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void aMoveIsCompletedAfterACrashAtAnyStep(int steps) throws IOException {
    Path member = takenOver("old");
    Path former = data.resolve(DatabasePlaceholder.FORMER_FILES);
    Files.createDirectories(former.resolve("snap"));
    for (String moved : List.of("wal", "snap/1.snap").subList(0, Math.min(steps, 2))) {
      Files.move(member.resolve(moved), former.resolve(moved));
    }
    if (steps == 3) {
      Files.createLink(former.resolve("snap/db"), member.resolve("snap/db"));
    }
    DatabasePlaceholder.write(data);
    assertAside("old", DatabasePlaceholder.FORMER_FILES);
  }

  @Test
  void aSecondAdoptionKeepsTheFilesOfTheFirst() throws IOException {
    for (String content : List.of("first", "second")) {
      takenOver(content);
      DatabasePlaceholder.write(data);
    }
    assertAside("first", DatabasePlaceholder.FORMER_FILES);
    assertAside("second", DatabasePlaceholder.FORMER_FILES + "-2");
  }
}
