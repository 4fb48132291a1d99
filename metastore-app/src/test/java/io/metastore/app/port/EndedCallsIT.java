package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.support.MemoryFolder;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A server keeps nothing of calls that have ended, or whose clients have left. */
final class EndedCallsIT {
  private static final int CALLS = 300;

  /** Less than a closed stream takes, and more than its share of the bounded traffic records. */
  private static final long KEPT_BYTES_MAX = 1700;

  /** Shorter than the timers that could keep a call. */
  private static final Duration PATIENCE = Duration.ofSeconds(8);

  private static final String WATCH =
      "POST /v3/watch {'create_request':{'key':'aw==','progress_notify':true}}";
  private static final String LOCK = "POST /v3/lock/lock {'name':'bA==','lease':1}";
  private static final List<String> ANSWERED =
      List.of(
          "POST /v3/kv/put {'key':'aw=='}",
          "POST /v3/kv/range {'key':'AA==','range_end':'AA=='}",
          "POST /v3/kv/txn {'success':[{'request_delete_range':{'key':'eA=='}}]}",
          "POST /v3/lease/keepalive {'ID':1}",
          "POST /v3/lease/timetolive {'ID':1}",
          "POST /v3/cluster/member/list {}",
          "POST /v3/maintenance/status {}",
          LOCK,
          "POST /v3/election/observe {'name':'bA=='}",
          "POST /v3/watch {'create_request':{'key':'aw=='}}",
          WATCH,
          WATCH + "{'cancel_request':{}}",
          "GET /kv/k ",
          "GET /kv/k?watch ",
          "GET /health ");
  private static final List<String> WAITING =
      List.of(
          "POST /v3/lock/lock {'name':'bA==','lease':2}",
          "POST /v3/election/campaign {'name':'bA==','lease':2}",
          "POST /locks/l?lease=2 ");

  private ServerProcess server;
  private ManagedChannel channel;

  @BeforeEach
  void start(@TempDir(factory = MemoryFolder.class) Path folder) throws Exception {
    server = ServerProcess.start(folder, "--memory-limit=384MiB");
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  @Test
  void theHeapReturnsToItsLevelAfterCallsOfEachKind() throws Throwable {
    call("POST /v3/lease/grant {'ID':1,'TTL':3600}");
    call("POST /v3/lease/grant {'ID':2,'TTL':3600}");
    Map<String, Executable> kinds = new LinkedHashMap<>();
    ANSWERED.forEach(request -> kinds.put(request, () -> call(request)));
    WAITING.forEach(request -> kinds.put(request, () -> abandon(request)));
    kinds.put("a watch over gRPC", this::watch);

    Map<String, Map<String, Long>> leaks = new LinkedHashMap<>();
    for (Map.Entry<String, Executable> kind : kinds.entrySet()) {
      // The first calls may also fill caches and pools.
      Map<String, Long> kept = keptBytes(kind.getValue(), Duration.ZERO);
      for (int round = 0; round < 2 && isLeak(kept); round++) {
        kept = keptBytes(kind.getValue(), PATIENCE);
      }
      if (isLeak(kept)) {
        leaks.put(kind.getKey(), kept);
      }
    }
    assertEquals(Map.of(), leaks, "bytes that each call has left");
  }

  /** Returns the bytes of each class that a call leaves. */
  private Map<String, Long> keptBytes(Executable call, Duration patience) throws Throwable {
    call.execute();
    Map<String, Long> before = liveBytes();
    for (int i = 0; i < CALLS; i++) {
      call.execute();
    }
    long began = System.nanoTime();
    Map<String, Long> kept;
    do {
      kept = liveBytes();
      kept.replaceAll((type, bytes) -> (bytes - before.getOrDefault(type, 0L)) / CALLS);
      kept.values().removeIf(bytes -> bytes == 0);
    } while (isLeak(kept) && System.nanoTime() - began < patience.toNanos());
    return kept;
  }

  private static boolean isLeak(Map<String, Long> kept) {
    return kept.values().stream().mapToLong(Long::longValue).sum() > KEPT_BYTES_MAX;
  }

  /** Leaves out the entries in the cache of the log, and filler objects. */
  private Map<String, Long> liveBytes() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process histogram =
        new ProcessBuilder(jcmd, String.valueOf(server.pid()), "GC.class_histogram").start();
    try (BufferedReader lines = histogram.inputReader()) {
      Map<String, Long> bytes =
          lines
              .lines()
              .filter(line -> !line.contains("org.apache.ratis") && !line.contains("Filler"))
              .map(Pattern.compile("\\d+: +\\d+ +(\\d+) +(\\S+)")::matcher)
              .filter(Matcher::find)
              .collect(
                  Collectors.toMap(
                      row -> row.group(2),
                      row -> Long.valueOf(row.group(1)),
                      Long::sum,
                      TreeMap::new));
      assertFalse(bytes.isEmpty(), "jcmd has printed no histogram");
      return bytes;
    }
  }

  private void watch() throws Exception {
    var call = WatchGrpc.newBlockingV2Stub(channel).watch();
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setProgressNotify(true);
    assertTrue(call.write(WatchRequest.newBuilder().setCreateRequest(create).build()));
    assertTrue(call.read(1, TimeUnit.MINUTES).getCreated());
    call.cancel("the client leaves", null);
  }

  private void call(String request) throws IOException {
    try (Socket socket = send(request)) {
      assertEquals(
          "HTTP/1.1 200",
          new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII),
          request);
    }
  }

  private void abandon(String request) throws IOException {
    try (Socket socket = send(request)) {
      call("GET /kv/k ");
      assertEquals(0, socket.getInputStream().available(), request);
    }
  }

  /** Sends a request, which is given as its method, path and body with spaces between them. */
  private Socket send(String request) throws IOException {
    String[] parts = request.replace("'", "\"").split(" ", 3);
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort());
    socket.setSoLinger(true, 0);
    socket
        .getOutputStream()
        .write(
            "%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(parts[0], parts[1], parts[2].length(), parts[2])
                .getBytes(StandardCharsets.US_ASCII));
    return socket;
  }
}
