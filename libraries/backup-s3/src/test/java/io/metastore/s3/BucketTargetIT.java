package io.metastore.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.destination.BackupTarget;
import io.metastore.support.bucket.S3Server;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.ServiceLoader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The target against a real server. */
class BucketTargetIT {
  private static final int PART = BucketUpload.partBytes(0);
  private static S3Server server;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    S3Server.useKey();
    server = S3Server.start(folder);
  }

  @AfterAll
  static void stop() throws IOException {
    if (server != null) {
      server.close();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 65_536, 65_537, 8 << 20, (16 << 20) + 1})
  void aFileIsReplacedListedReadAndDeleted(int size) throws IOException {
    BackupTarget target = open("size/" + size);
    String name = "a%2F+*/b%41+*._-";
    write(target, name, 7);
    byte[] bytes = write(target, name, size);
    assertEquals(
        List.of(new BackupTarget.Entry("a%2F+*", true, 0, Instant.EPOCH)), target.list(""));
    assertEquals(
        List.of("b%41+*._- " + size),
        target.list("a%2F+*").stream().map(file -> file.name() + " " + file.bytes()).toList());
    try (InputStream in = target.read(name)) {
      assertArrayEquals(bytes, in.readAllBytes());
    }
    target.delete(name);
    target.delete(name);
    target.delete("a%2F+*");
    assertEquals(List.of(), target.list(""));
    assertThrows(NoSuchFileException.class, () -> target.read(name));
  }

  @Test
  void aFileIsCreatedOnlyIfItIsAbsent() throws IOException {
    BackupTarget target = open("exclusive");
    assertTrue(target.create("folder/file", new byte[] {1}));
    assertFalse(target.create("folder/file", new byte[] {2}));
    try (InputStream in = target.read("folder/file")) {
      assertArrayEquals(new byte[] {1}, in.readAllBytes());
    }
  }

  @Test
  void aListingHasAllPagesAndNothingOfALongerPrefix() throws IOException {
    BackupTarget target = open("pages");
    write(open("pages2"), "other", 0);
    for (int i = 0; i < 1003; i++) {
      write(target, "file" + i, 0);
    }
    assertEquals(1003, target.list("").size());
    String last = target.list("").getLast().name();
    assertEquals(
        List.of(last), target.list("", last).stream().map(BackupTarget.Entry::name).toList());
  }

  @Test
  void anInterruptedUploadLeavesNothing() throws IOException {
    BackupTarget target = open("interrupted");
    try (BackupTarget.Upload upload = target.write("file")) {
      upload.write(new byte[PART + 1]);
      assertTrue(server.hasUnfinishedUpload());
      Thread.currentThread().interrupt();
      assertThrows(InterruptedIOException.class, upload::complete);
    }
    assertTrue(Thread.interrupted());
    assertFalse(server.hasUnfinishedUpload());
    assertEquals(List.of(), target.list(""));
  }

  @Test
  void anUploadWithAFailedWriteCannotBeCompleted() throws IOException {
    try (BackupTarget.Upload upload = open("gap").write("file")) {
      server.setFault(new LinkFault.Cut());
      assertFails("cannot write s3://backups/gap/file: ", () -> upload.write(new byte[PART + 1]));
      server.setFault(new LinkFault.None());
      assertFails("has ended", upload::complete);
    }
  }

  @Test
  void aMissingBucketIsNeitherEmptyNorAMissingFile() {
    BackupTarget target =
        new BucketProvider().open(URI.create("s3://missing/p?endpoint=" + server.endpoint()));
    assertFails("NoSuchBucket", () -> target.list(""));
    assertFails("NoSuchBucket", () -> target.read("file"));
  }

  @ParameterizedTest
  @CsvSource({
    "aws.secretAccessKey, hush, SignatureDoesNotMatch",
    "aws.accessKeyId, 'key\nhush', line break"
  })
  void aWrongKeyIsNamedAsTheCause(String property, String value, String reason) {
    System.setProperty(property, value);
    try {
      assertFails(reason, () -> open("key").list(""));
      assertFails(reason, () -> write(open("key"), "small", 65_536));
      assertFails(reason, () -> write(open("key"), "large", PART));
    } finally {
      S3Server.useKey();
    }
  }

  /** The client that the SDK makes for STS takes its HTTP client from this service. */
  @Test
  void theJarOffersTheSdkOnlyOurHttpClient() throws Exception {
    assertEquals(
        List.of(CredentialsHttpService.class),
        ServiceLoader.load(Class.forName("io.metastore.s3.sdk.http.SdkHttpService")).stream()
            .map(ServiceLoader.Provider::type)
            .toList());
  }

  private static void assertFails(String reason, Executable call) {
    String message = assertThrows(IOException.class, call).toString();
    assertTrue(message.contains(reason) && !message.contains("hush"), message);
  }

  private static BackupTarget open(String prefix) {
    return new BucketProvider().open(server.address(prefix));
  }

  private static byte[] write(BackupTarget target, String name, int size) throws IOException {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    try (BackupTarget.Upload upload = target.write(name)) {
      upload.write(bytes, 0, size / 3);
      upload.write(bytes, size / 3, size - size / 3);
      upload.complete();
    }
    return bytes;
  }
}
