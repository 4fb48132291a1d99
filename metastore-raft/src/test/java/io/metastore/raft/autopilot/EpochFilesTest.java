package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Epoch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of epochs, in a directory and in targets that behave like some buckets. */
final class EpochFilesTest {
  @TempDir private Path archive;

  /** Sends each creation twice, as after a lost answer, or else ignores the condition. */
  private record Unusual(BackupTarget real, boolean repeats) implements BackupTarget {
    @Override
    public boolean create(String name, byte[] content) throws IOException {
      if (repeats) {
        var _ = real.create(name, content);
      } else {
        real.delete(name);
      }
      return real.create(name, content);
    }

    @Override
    public List<Entry> list(String folder) throws IOException {
      return real.list(folder);
    }

    @Override
    public InputStream read(String name) throws IOException {
      return real.read(name);
    }

    @Override
    public Upload write(String name) throws IOException {
      return real.write(name);
    }

    @Override
    public void delete(String name) throws IOException {
      real.delete(name);
    }
  }

  private EpochFiles unusual(boolean repeats) {
    return new EpochFiles(new Location(new Unusual(Location.of(archive).target(), repeats), ""));
  }

  private static Epoch firstOf(long cluster) {
    return Epoch.newBuilder().setNumber(1).setCluster(cluster).build();
  }

  private boolean create(long cluster) {
    try {
      return new EpochFiles(Location.of(archive)).create(firstOf(cluster));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void oneOfManyClustersCreatesAnEpoch() throws IOException {
    List<Long> winners = LongStream.range(1, 9).parallel().filter(this::create).boxed().toList();
    assertEquals(List.of(new EpochFiles(Location.of(archive)).last().getCluster()), winners);
  }

  @Test
  void aRepeatedRequestKnowsItsOwnFile() throws IOException {
    assertTrue(unusual(true).create(firstOf(1)));
    assertFalse(unusual(true).create(firstOf(2)));
  }

  @Test
  void aTargetThatIgnoresTheConditionGetsNoEpoch() throws IOException {
    IOException refusal = assertThrows(IOException.class, () -> unusual(false).create(firstOf(1)));
    assertTrue(refusal.toString().contains("ignores If-None-Match"), refusal::toString);
    assertEquals(0, unusual(false).last().getNumber());
  }

  @Test
  void aDamagedEpochIsNotTakenForAnEmptyOne() throws IOException {
    assertTrue(create(1));
    Files.write(archive.resolve(".epochs/%019d".formatted(1)), new byte[0]);
    assertThrows(IOException.class, new EpochFiles(Location.of(archive))::last);
  }
}
