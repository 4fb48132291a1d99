package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Metastore;
import io.metastore.api.backup.BackupPlan;
import io.metastore.support.bucket.S3Server;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program with nothing but the relocated jars saves a backup in a bucket. */
final class EmbeddedBucketIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSnapshotArrives(boolean modules) throws Exception {
    String jars = String.join(":", BuiltJars.embeddedWith("libraries/backup-s3"));
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1");
    java.command()
        .addAll(
            modules
                ? List.of(
                    "-p", jars, "--add-modules=io.metastore.api", "-cp", "target/test-classes")
                : List.of("-cp", jars + ":target/test-classes"));
    java.environment().clear();
    java.environment().putAll(S3Server.variables());
    Path log = folder.resolve("log");
    try (S3Server s3 = S3Server.start(folder.resolve("s3"))) {
      java.command()
          .addAll(List.of(Member.class.getName(), folder + "/data", s3.address("").toString()));
      Process program = java.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        Await.until(
            "a snapshot",
            () ->
                !program.isAlive()
                    || s3.list("").stream().anyMatch(key -> key.endsWith(".snapshot")));
        program.getOutputStream().close();
        Await.until("the program ends", () -> !program.isAlive());
        assertEquals(0, program.exitValue(), Files.readString(log));
      } finally {
        program.destroyForcibly();
      }
    }
  }

  /** Runs until its input ends. */
  public static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws IOException {
      try (Metastore store =
          Metastore.embedded(Path.of(arguments[0]))
              .withRequestTimeout(Duration.ofMinutes(1))
              .backingUp(BackupPlan.snapshots(URI.create(arguments[1])))
              .open()) {
        store.put("key", "value");
        System.in.transferTo(OutputStream.nullOutputStream());
      }
    }
  }
}
