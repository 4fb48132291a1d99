package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.metastore.tidy.FakeMachine.Outcome;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of {@code mvnw} on a machine without Maven, against a repository in this process. */
class MavenFetchTest {
  private static final String ARCHIVE = "apache-maven-1.2-bin.tar.gz";
  private static final String PATH = "/org/apache/maven/apache-maven/1.2/" + ARCHIVE;

  @TempDir private Path folder;
  private FakeMachine machine;
  private HttpServer repository;
  private Path clone;

  @BeforeEach
  void serveAMaven() throws Exception {
    machine = new FakeMachine(folder);
    machine.jdk("usr/lib/jvm/good", "25");
    machine.install("mkdir", "mktemp", "mv", "rm", "tar", "gzip", "sha512sum", "shasum");
    machine.set("XDG_CACHE_HOME", folder.resolve("a cache").toString());
    Path sources = SourceTree.find().root();
    clone = machine.distribution("a clone", sources);
    Files.copy(sources.resolve("mvnw"), clone.resolve("mvnw"));

    machine.executable(folder.resolve("apache-maven-1.2/bin/mvn"), "echo \"fetched $*\"");
    assertEquals(0, machine.run("tar", "-czf", ARCHIVE, "apache-maven-1.2").exitCode());
    byte[] archive = Files.readAllBytes(folder.resolve(ARCHIVE));
    pin(archive);
    repository = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    repository.createContext(
        PATH,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, archive.length);
            exchange.getResponseBody().write(archive);
          }
        });
    repository.start();
    machine.set("MVNW_REPOURL", "http://127.0.0.1:" + repository.getAddress().getPort() + "/");
  }

  @AfterEach
  void stop() {
    repository.stop(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"curl", "wget"})
  void mavenIsFetchedOnce(String program) throws Exception {
    require(program);
    Outcome first = mvnw();
    assertEquals("fetched verify", first.output(), first::errors);
    repository.removeContext(PATH);
    assertEquals(new Outcome(0, "fetched verify", ""), mvnw());
    assertEquals(List.of("apache-maven-1.2"), cached());
  }

  @Test
  void anArchiveWithAnotherChecksumIsRefused() throws Exception {
    require("curl");
    pin(new byte[1]);
    assertFails("does not have the checksum");
  }

  @Test
  void aFailedDownloadIsReported() throws Exception {
    require("curl");
    repository.removeContext(PATH);
    assertFails("cannot fetch " + ARCHIVE);
  }

  @Test
  void aMachineThatCannotDownloadIsToldWhatToInstall() throws Exception {
    assertFails("needs curl or wget");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sha512sum", "tar"})
  void aMissingToolIsNamed(String program) throws Exception {
    require("curl");
    require("sha512sum");
    Files.deleteIfExists(folder.resolve("path/shasum"));
    Files.delete(folder.resolve("path").resolve(program));
    assertFails("needs " + program);
  }

  private void assertFails(String reason) throws Exception {
    Outcome outcome = mvnw();
    assertEquals(1, outcome.exitCode());
    assertEquals("", outcome.output());
    assertTrue(outcome.errors().contains(reason), outcome::errors);
    assertEquals(List.of(), cached());
  }

  private void require(String program) throws Exception {
    machine.install(program);
    assumeTrue(Files.exists(folder.resolve("path").resolve(program)), program + " is missing");
  }

  private void pin(byte[] archive) throws Exception {
    String sum = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-512").digest(archive));
    Files.writeString(
        Files.createDirectories(clone.resolve(".mvn")).resolve("maven.sha512"),
        sum + "  " + ARCHIVE + "\n");
  }

  private Outcome mvnw() throws Exception {
    return machine.run(clone.resolve("mvnw").toString(), "verify");
  }

  private List<String> cached() throws Exception {
    try (Stream<Path> files = Files.list(folder.resolve("a cache/metastore"))) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
