package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of backups that do not work. */
final class FailingBackupsIT {
  @TempDir private Path folder;

  private static Command status(ServerProcess server) {
    return Command.inThisJvm("status", "--endpoints=" + server.endpoint(), "--command-timeout=60s");
  }

  @Test
  void statusNamesSnapshotsForAsLongAsTheyFail() throws Exception {
    Path target = Files.createDirectory(folder.resolve("target"));
    try (ServerProcess server =
        ServerProcess.start(folder, "--snapshot-dir=" + target, "--snapshot-schedule=1s")) {
      server.awaitLine("snapshot saved");
      Path away = Files.move(target, folder.resolve("away"));
      Await.until("the problem", () -> status(server).output().contains("cannot save a snapshot"));
      assertEquals(1, status(server).exitCode());
      Files.move(away, target);
      Await.until("its end", () -> !status(server).output().contains("cannot save a snapshot"));
    }
  }

  @Test
  void doubtfulSettingsAreLoggedAndKeepTheirMeaning() throws Exception {
    try (ServerProcess server =
        ServerProcess.start(
            folder, "--archive-dir=s3:/b/p", "--archive-retention=1m", "--snapshot-dir=data/b")) {
      for (String warning :
          List.of("taken literally", "/s3:/b/p", "after only 60 s", "in the data directory")) {
        assertTrue(server.errors().contains(warning), server.errors());
      }
      Await.until(
          "the problem", () -> status(server).output().contains("cannot write to the archive"));
    }
  }
}
