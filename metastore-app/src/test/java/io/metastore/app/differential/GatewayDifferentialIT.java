package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.Await;
import io.metastore.testkit.storage.Seed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test that the JSON gateway answers as etcd's. {@link DifferentialIT} has the seeds' meaning. */
final class GatewayDifferentialIT {
  private static final int PROGRAMS =
      Integer.getInteger("metastore.differential.programs", 120) / 15;
  private static final int STEPS = 200;
  private static final long SEED = Seed.of("GatewayDifferentialIT");

  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("a"))
          .setValue(ByteString.copyFromUtf8("b"))
          .build();

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  @BeforeEach
  void etcdIsInstalled() {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
  }

  @Test
  void everyAnswerIsEtcds() throws Exception {
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, "memory");
        Subject theirs = new Subject("etcd", etcd.port(), loop.group());
        Subject ours = new Subject("ours", node.port(), loop.group());
        Subject theirJson =
            new Subject(
                "etcd", new GatewayChannel(etcd.port(), loop.group(), KnownDifference.OLD_ETCD));
        Subject ourJson =
            new Subject("ours", new GatewayChannel(node.port(), loop.group(), false))) {
      for (Subject subject : List.of(theirs, ours)) {
        subject.call(PUT).join();
        subject.call(PUT).join();
      }
      for (String requests :
          List.of(
              "{\"create_request\":{\"key\":\"YQ==\",\"start_revision\":\"2\",\"prev_kv\":true}}",
              "{\"createRequest\":{\"key\":\"YQ==\"}}{\"create_request\":{\"key\":\"YQ==\"}}"
                  + " {\"cancel_request\":{\"watch_id\":1}}")) {
        assertEquals(lines(etcd.port(), requests), lines(node.port(), requests));
      }
      Duel duel = new Duel(new HashesApart(theirJson, theirs), ourJson, Canonical.OF_BOTH_PRODUCTS);
      for (long seed = SEED; seed < SEED + PROGRAMS; seed++) {
        Optional<Difference> difference = duel.run(Program.of(seed, STEPS));
        assertEquals(Optional.empty(), difference, "seed " + seed);
      }
      System.out.println("GatewayDifferentialIT: seed " + SEED + ", " + duel.reach());
    }
  }

  /**
   * Server whose gateway has no path for HashKV, as {@link KnownDifference#HTTP} says.
   *
   * @param grpc answers these requests
   */
  private record HashesApart(Subject json, Subject grpc) implements Duel.Server {
    @Override
    public CompletableFuture<Answer> call(Message request) {
      return (request instanceof HashKVRequest ? grpc : json).call(request);
    }

    @Override
    public WatchStream watch() {
      return json.watch();
    }
  }

  @Test
  void aLeaderIsElectedAndReplacedAsWithEtcd() throws Exception {
    try (Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, "memory")) {
      Await.until("etcd serves", () -> isOpen(etcd.port()));
      CompletableFuture<List<String>> theirs =
          CompletableFuture.supplyAsync(() -> LeaderSession.run(etcd.port()));
      List<String> ours = LeaderSession.run(node.port());
      assertEquals(String.join("\n", theirs.join()), String.join("\n", ours));
    }
  }

  private static boolean isOpen(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the first lines of a watch, without the parts that may differ. */
  private static List<String> lines(int port, String requests) throws Exception {
    HttpURLConnection http =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port + "/v3/watch").toURL().openConnection();
    http.setDoOutput(true);
    http.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
    try {
      return new BufferedReader(
              new InputStreamReader(http.getInputStream(), StandardCharsets.UTF_8))
          .lines()
          .limit(requests.contains("cancel") ? 3 : 2)
          .map(line -> line.replaceAll("\"(cluster_id|member_id|raft_term)\":\"\\d+\",?", ""))
          .toList();
    } finally {
      http.disconnect();
    }
  }
}
