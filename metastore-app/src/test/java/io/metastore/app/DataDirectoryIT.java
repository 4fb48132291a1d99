package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.cluster.SmallDisk;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests of starts with a data directory that is damaged or cannot be used. A stopped server and a
 * killed one leave the data at the beginning, and each test uses a copy.
 */
@Order(0)
final class DataDirectoryIT {
  private static final int KEYS = 20;
  private static final String ADVICE =
      "replace this member by an empty one, which its peers fill, or restore a backup";

  /** End of the server that left the data. */
  enum Origin {
    MEMORY,
    ROCKSDB;

    String flag() {
      return "--storage=" + name().toLowerCase(Locale.ROOT);
    }
  }

  @TempDir private static Path origins;
  @TempDir private Path folder;

  @BeforeAll
  static void makeData() throws Exception {
    for (Origin origin : Origin.values()) {
      Path made = Files.createDirectory(origins.resolve(origin.name()));
      try (ServerProcess server = ServerProcess.start(made, origin.flag());
          TestClient client = TestClient.of(server)) {
        for (int i = 0; i < KEYS; i++) {
          client.put("k" + i, "v" + i);
        }
        server.kill();
      }
    }
  }

  /** Copies the data that a server has left to the folder of this test. */
  private void take(Origin origin) throws IOException {
    try (Stream<Path> paths = Files.list(origins.resolve(origin.name()))) {
      for (Path path : paths.toList()) {
        Tree.copy(path, folder.resolve(path.getFileName()));
      }
    }
  }

  /**
   * Starts a server that must refuse to start and must not change the data. Returns its error text.
   */
  private String refusal(String... flags) throws Exception {
    return refusal(2, flags);
  }

  private String refusal(int exitCode, String... flags) throws Exception {
    Path data = folder.resolve("data");
    Map<String, String> before = Tree.contents(data);
    try (ServerProcess server = ServerProcess.launch(folder, FreePorts.next(), Map.of(), flags)) {
      assertEquals(exitCode, server.exitCode(), server.errors());
      assertEquals("", server.output());
      assertEquals(1, server.errors().lines().count(), server.errors());
      assertEquals(before, Tree.contents(data));
      return server.errors().strip().replace(folder.toString(), "FOLDER");
    }
  }

  private void assertDataIsThere(Origin origin, String... flags) throws Exception {
    String[] all =
        Stream.concat(Stream.of(origin.flag()), Arrays.stream(flags)).toArray(String[]::new);
    try (ServerProcess server = ServerProcess.start(folder, all);
        TestClient client = TestClient.of(server)) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(Optional.of("v" + i), client.value("k" + i));
      }
    }
  }

  @Test
  void directoryOfAnotherEngineIsRefused() throws Exception {
    take(Origin.MEMORY);
    assertEquals(
        "metastore: --storage=rocksdb: FOLDER/data was made by engine memory: use that engine, or"
            + " another data directory",
        refusal(Origin.MEMORY.flag(), "--storage=rocksdb"));
  }

  /**
   * As in etcd, the data directory determines the cluster, and flags for a new cluster are ignored.
   */
  @Test
  void directoryStaysWithTheClusterThatItWasFoundedFor() throws Exception {
    take(Origin.MEMORY);
    assertDataIsThere(
        Origin.MEMORY,
        "--initial-cluster-token=other",
        "--name=other",
        "--initial-cluster=gone=http://127.0.0.1:1");
  }

  @Test
  void foreignFilesInThePlaceOfTheStoreAreLeftAlone() throws Exception {
    Files.createDirectories(folder.resolve("data/store"));
    Files.writeString(folder.resolve("data/store/thesis.tex"), "\\begin{document}");
    assertEquals(
        "metastore: --data-dir=FOLDER/data: has no identity file, but contains store, where a member keeps data:"
            + " if that does not come from a member, move it away; otherwise name a new directory",
        refusal());
  }

  @Test
  void fileInPlaceOfADirectoryIsRefused() throws Exception {
    Files.writeString(folder.resolve("data"), "text");
    assertEquals(
        "metastore: --data-dir=FOLDER/data: is a file, not a directory: name an empty or new"
            + " directory",
        refusal());
  }

  @Test
  void directoryThatCannotBeMadeIsRefused() throws Exception {
    Files.createDirectory(folder.resolve("data"));
    String line = refusal("--data-dir=/proc/metastore");
    assertEquals(
        "metastore: --data-dir=/proc/metastore: cannot be made (/proc/metastore: there is no such"
            + " file or folder)",
        line);
  }

  /** Root may write to any directory, but not to a read-only mount. */
  @Test
  void directoryThatCannotBeWrittenToIsRefused() throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("r-xr-xr-x"));
    String[] command =
        Command.metastore(
            "serve",
            "--data-dir=" + data,
            "--listen-client-urls=http://127.0.0.1:" + FreePorts.next(),
            "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next());
    if (Files.isWritable(data)) {
      String mountsReadOnly =
          "mount --bind \"$0\" \"$0\" && mount -o remount,bind,ro \"$0\" && exec \"$@\"";
      String[] mounting = {"unshare", "--mount", "sh", "-c", mountsReadOnly, data.toString()};
      Command probe = run(mounting, "true");
      assumeTrue(probe.exitCode() == 0, "needs a mount of its own: " + probe.errors());
      assertRefusedAsUnwritable(run(mounting, command));
    } else {
      assertRefusedAsUnwritable(run(command));
    }
  }

  private Command run(String[] command, String... arguments) throws Exception {
    return Command.run(
        folder,
        Map.of(),
        Stream.of(command, arguments).flatMap(Arrays::stream).toArray(String[]::new));
  }

  private void assertRefusedAsUnwritable(Command serve) {
    assertEquals(2, serve.exitCode(), serve::toString);
    assertEquals("", serve.output());
    assertEquals(
        "metastore: --data-dir=FOLDER/data: cannot be written to: check its permissions\n",
        serve.errors().replace(folder.toString(), "FOLDER"));
  }

  @Test
  void unknownEngineNamesThoseThatAreInstalled() throws Exception {
    take(Origin.MEMORY);
    assertEquals(
        "metastore: --storage=tape: there is no such storage engine; installed: memory (built in),"
            + " rocksdb (built in)",
        refusal("--storage=tape"));
  }

  /** Loss of a whole part of the log, with the expected error text. */
  enum Loss {
    ZEROED("ends at byte 0"),
    EMPTY("ends at byte 0"),
    MISSING("is missing");

    private final String told;

    Loss(String told) {
      this.told = told;
    }

    private void of(Path file) throws IOException {
      switch (this) {
        case ZEROED -> Files.write(file, new byte[(int) Files.size(file)]);
        case EMPTY -> Files.write(file, new byte[0]);
        case MISSING -> Files.delete(file);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLogThatWasLostIsNotTakenForANewOne(Loss loss) throws Exception {
    take(Origin.MEMORY);
    Path segment = openSegment();
    byte[] whole = Files.readAllBytes(segment);
    loss.of(segment);
    String line = refusal(4, Origin.MEMORY.flag());
    String file = segment.toString().replace(folder.toString(), "FOLDER");
    assertEquals(
        "metastore: " + file + " " + loss.told + ", entries from 0 on are lost; " + ADVICE, line);
    Files.write(segment, whole);
    assertDataIsThere(Origin.MEMORY);
  }

  @Test
  void aFullDiskHasAnExitCodeOfItsOwn() throws Exception {
    Optional<SmallDisk> mounted = SmallDisk.mount(folder.resolve("disk"), 16);
    assumeTrue(mounted.isPresent(), "needs a file system of its own");
    String flag = "--data-dir=" + folder.resolve("disk/data");
    try (SmallDisk disk = mounted.get()) {
      disk.fill();
      try (ServerProcess server =
          ServerProcess.launch(disk.wrapper(), folder, FreePorts.next(), Map.of(), flag)) {
        assertEquals(5, server.exitCode(), server.errors());
        assertEquals(
            "metastore: "
                + flag
                + ": cannot be read or written (No space left on device): free space, or check"
                + " the disk for faults\n",
            server.errors());
        assertFalse(Files.exists(disk.directory().resolve("data")));
      }
    }
  }

  /** A power failure during a write leaves garbage after the last complete record. */
  @ParameterizedTest
  @EnumSource
  void tornLastRecordOfTheLogIsDropped(Origin origin) throws Exception {
    take(origin);
    RaftLogFile.tear(openSegment());
    assertDataIsThere(origin);
  }

  private Path openSegment() throws IOException {
    try (Stream<Path> paths = Files.walk(folder.resolve("data/log"))) {
      return paths
          .filter(path -> path.getFileName().toString().startsWith("log_inprogress"))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void directoryAndPortsInUseAreRefusedAndTheirOwnerServesOn() throws Exception {
    try (ServerProcess owner = ServerProcess.start(folder, Origin.MEMORY.flag());
        TestClient client = TestClient.of(owner)) {
      client.put("a", "1");
      Path other = Files.createDirectory(folder.resolve("other"));
      try (ServerProcess second =
          ServerProcess.launch(
              other,
              FreePorts.next(),
              Map.of(),
              "--data-dir=" + folder.resolve("data"),
              Origin.MEMORY.flag())) {
        assertEquals(2, second.exitCode());
        assertEquals(
            "metastore: --data-dir="
                + folder.resolve("data")
                + ": is in use by a running node or restore: stop it or name another directory\n",
            second.errors());
      }
      assertPortInUseIsRefused(owner);
      client.put("a", "2");
      assertEquals(Optional.of("2"), client.value("a"));
    }
  }

  private void assertPortInUseIsRefused(ServerProcess owner) throws Exception {
    Path other = Files.createDirectory(folder.resolve("third"));
    String peer = "--listen-peer-urls=http://127.0.0.1:" + ServerProcess.peerPort(folder);
    String client = "--listen-client-urls=http://" + owner.endpoint();
    for (String flag : List.of(peer, client)) {
      try (ServerProcess second = ServerProcess.launch(other, FreePorts.next(), Map.of(), flag)) {
        assertEquals(2, second.exitCode());
        assertEquals(
            "metastore: "
                + flag
                + ": the address is in use; stop what listens there, or choose another port\n",
            second.errors());
        assertEquals("", second.output());
        assertTrue(Files.notExists(other.resolve("data")), "data were made");
      }
    }
  }
}
