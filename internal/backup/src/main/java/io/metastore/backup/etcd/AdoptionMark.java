package io.metastore.backup.etcd;

import io.metastore.api.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * File which says that a member adopts etcd's data in the same data directory. It lies in etcd's
 * folder, and has the size and the time of the database. So it does not hold for the files of
 * another restore, even of the same snapshot. Stateless.
 */
public final class AdoptionMark {
  static final String FILE = "member/taken-over-by-metastore";

  private AdoptionMark() {}

  /** Marks etcd's present data, durably. */
  public static void write(Path directory) throws IOException {
    DurableFiles.write(directory.resolve(FILE), content(directory));
    DurableFiles.syncName(directory.resolve(FILE));
  }

  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
  }

  /** Returns true if there is a mark and a database, which may have changed since. */
  public static boolean exists(Path directory) {
    return Files.exists(directory.resolve(FILE))
        && Files.exists(directory.resolve(EtcdDirectory.DATABASE));
  }

  /** Returns true if etcd's present data are marked. */
  public static boolean holds(Path directory) throws IOException {
    return exists(directory)
        && Arrays.equals(Files.readAllBytes(directory.resolve(FILE)), content(directory));
  }

  private static byte[] content(Path directory) throws IOException {
    Path database = directory.resolve(EtcdDirectory.DATABASE);
    // Whole seconds, because tar keeps no more.
    long seconds = Files.getLastModifiedTime(database).to(TimeUnit.SECONDS);
    return (Files.size(database) + " " + seconds + "\n").getBytes(StandardCharsets.US_ASCII);
  }
}
