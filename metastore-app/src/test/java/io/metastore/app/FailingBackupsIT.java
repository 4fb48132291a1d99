package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

  /** Opening a FIFO hangs as a lost mount does, so no attempt ever reports a failure. */
  @Test
  void statusFailsWhileASnapshotHangs() throws Exception {
    Path target = Files.createDirectory(folder.resolve("target"));
    try (ServerProcess server =
        ServerProcess.start(folder, "--snapshot-dir=" + target, "--snapshot-schedule=1s")) {
      server.awaitLine("snapshot saved");
      String fifo = target.resolve("default-20260101T000000Z.snapshot").toString();
      assertEquals(0, Command.run(folder, Map.of(), "mkfifo", fifo).exitCode());
      server.awaitLine("a snapshot has been due for");
      Command status = status(server);
      assertTrue(
          status.exitCode() == 1 && status.output().contains("cannot save a snapshot in time"),
          status::toString);
    }
  }

  @Test
  void doubtfulSettingsAreLoggedAndKeepTheirMeaning() throws Exception {
    // A first start needs backups that can be read.
    ServerProcess.start(folder).close();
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

  @Test
  void aRestoreNamesTheAlarmThatItBringsBack() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, "--quota-backend-bytes=1")) {
      String endpoints = "--endpoints=" + server.endpoint();
      Await.until(
          "the alarm",
          () ->
              Command.inThisJvm("put", "k", "v", endpoints).exitCode() != 0
                  && status(server).output().contains("NOSPACE"));
      assertEquals(2, status(server).exitCode());
      Command save = Command.inThisJvm("snapshot", "save", folder.resolve("full"), endpoints);
      assertEquals(0, save.exitCode(), save::toString);
    }
    Command restore =
        Command.run(
            folder,
            Map.of(),
            Command.metastore("snapshot", "restore", "full", "--data-dir=restored"));
    assertEquals(0, restore.exitCode(), restore::toString);
    assertTrue(restore.errors().matches("(?s).*alarm disarm.*NOSPACE.*"), restore::toString);
  }
}
