package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build's {@code bin/etcd} serves the directory that a release's {@code bin/etcd} has left,
 * with a {@code --wal-dir}. {@code StoredReleasesIT} checks the rest of the fixtures.
 */
@Tag("essential")
final class StoredEtcdDirectoriesIT {
  private static final Path FIXTURES = Path.of("../metastore-raft/src/test/fixtures");
  private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});
  private static final long COMPACTED = 4;

  @TempDir private Path folder;

  static List<Path> fixtures() throws IOException {
    try (Stream<Path> files = Files.list(FIXTURES)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("release-"))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void everyRevisionIsServed(Path fixture) throws Exception {
    try (FileSystem zip = FileSystems.newFileSystem(fixture)) {
      unpack(zip.getPath("etcd-wal-dir/killed"), folder);
      unpack(zip.getPath("etcd-wal-dir/answers"), folder.resolve("answers"));
    }
    int port = FreePorts.next();
    try (ServerProcess server =
            ServerProcess.launchAsEtcd(folder, port, "--name=n1", "--wal-dir=wal");
        FailoverClient root = new FailoverClient(List.of(port), 0)) {
      server.awaitLine("SERVING");
      long head = recorded(COMPACTED).getHeader().getRevision();
      for (long revision = COMPACTED; revision <= head; revision++) {
        var all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision);
        RangeResponse served =
            Await.answer(
                "a range", () -> root.call(to -> KVGrpc.newBlockingStub(to).range(all.build())));
        assertEquals(recorded(revision).getKvsList(), served.getKvsList(), "at " + revision);
      }
    }
  }

  private RangeResponse recorded(long revision) throws IOException {
    return RangeResponse.parseFrom(Files.readAllBytes(folder.resolve("answers/range-" + revision)));
  }

  private static void unpack(Path from, Path to) throws IOException {
    try (Stream<Path> entries = Files.walk(from)) {
      for (Path entry : entries.toList()) {
        Path target = to.resolve(from.relativize(entry).toString());
        if (Files.isDirectory(entry)) {
          Files.createDirectories(target);
        } else if (entry.endsWith("log")) {
          // The JDK shows a link as a file with its target.
          Files.createSymbolicLink(target, Path.of(Files.readString(entry)));
        } else {
          Files.copy(entry, target);
        }
      }
    }
  }
}
