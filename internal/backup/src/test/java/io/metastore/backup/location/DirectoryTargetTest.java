package io.metastore.backup.location;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.destination.BackupTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DirectoryTargetTest {
  @TempDir private Path temp;

  private Location folder(boolean renames) {
    return renames
        ? Location.of(temp)
        : new Location(
            new DirectoryTarget(
                temp,
                (from, to) -> {
                  throw new IOException("Function not implemented");
                }),
            "");
  }

  private static List<String> names(Location folder) throws IOException {
    return folder.list().stream().map(BackupTarget.Entry::name).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFileIsListedOnlyWhenItIsComplete(boolean renames) throws IOException {
    Location folder = folder(renames).resolve("series");
    try (var upload = folder.resolve("a").write()) {
      upload.write(1);
      assertFalse(names(folder).contains("a"));
      upload.complete();
    }
    try (var replaced = folder.resolve("a").write();
        var discarded = folder.resolve("b").write()) {
      replaced.write(2);
      replaced.complete();
      discarded.write(3);
    }
    assertEquals(List.of("a"), names(folder));
    assertArrayEquals(new byte[] {2}, Files.readAllBytes(temp.resolve("series/a")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatAKilledWriterLeavesCanBeRemoved(boolean renames) throws IOException {
    Location folder = folder(renames);
    try (var killed = folder.resolve("a").write()) {
      killed.write(new byte[100_000]);
      String left = names(folder).getFirst();
      assertTrue(left.endsWith(Location.UNFINISHED), left);
      folder.resolve(left).delete();
      assertEquals(List.of(), names(folder));
    }
  }

  @Test
  void aMissingDirectoryIsNeitherEmptyNorCreated() {
    Location unmounted = Location.of(temp.resolve("mount"));
    assertThrows(IOException.class, unmounted::list);
    assertThrows(IOException.class, () -> unmounted.resolve("series/a").write());
  }
}
