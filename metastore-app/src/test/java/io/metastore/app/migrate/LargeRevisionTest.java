package io.metastore.app.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.cli.CommandLineInterface;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.PutRequest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migration of revisions that are larger than a command of the mirror. */
@Timeout(120)
@Tag("long")
final class LargeRevisionTest {
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  @TempDir private Path temp;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fragmentsAreRequestedOnlyAfterAResponseWasTooLarge(boolean tooLarge) throws Exception {
    Set<Boolean> requested = ConcurrentHashMap.newKeySet();
    try (OurNode source = OurNode.start(Files.createDirectory(temp.resolve("source")), "memory");
        OurNode target = OurNode.start(Files.createDirectory(temp.resolve("target")), "memory")) {
      ManagedChannel direct =
          NettyChannelBuilder.forAddress("127.0.0.1", source.port())
              .usePlaintext()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      try (WatchProxy proxy =
          new WatchProxy(
              direct,
              (watch, response) -> {
                requested.add(watch.getFragment());
                if (tooLarge && !watch.getFragment() && response.getEventsCount() > 0) {
                  throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
                }
                return response;
              })) {
        KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(direct).withWaitForReady();
        var _ = keys.put(PutRequest.newBuilder().setKey(FIRST_KEY).build());
        verify(proxy.port(), target.port());
        // The puts and the delete each have more bytes than may wait in the watch.
        for (int i = 0; i < 50; i++) {
          ByteString key = ByteString.copyFromUtf8(i + "k".repeat(100_000));
          var _ = keys.put(PutRequest.newBuilder().setKey(key).build());
        }
        var _ =
            keys.deleteRange(
                DeleteRangeRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(FIRST_KEY).build());

        String output = verify(proxy.port(), target.port());

        assertTrue(output.contains("Equal at revision 53: 0 keys"), output);
        assertEquals(tooLarge ? Set.of(false, true) : Set.of(false), requested);
      } finally {
        direct.shutdownNow();
      }
    }
  }

  private String verify(int from, int to) {
    String[] command = {
      "migrate",
      "--verify",
      "--work-dir=" + temp,
      "--from=http://127.0.0.1:" + from,
      "--to=http://127.0.0.1:" + to
    };
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    int exitCode = CommandLineInterface.run(command, Map.of(), out, out);
    String text = output.toString(StandardCharsets.UTF_8);
    assertEquals(0, exitCode, text);
    return text;
  }
}
