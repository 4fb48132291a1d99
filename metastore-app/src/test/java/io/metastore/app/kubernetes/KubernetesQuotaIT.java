package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.metastore.app.Command;
import io.metastore.app.Programs;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.QuotasGrpc;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real API server of Kubernetes whose writes meet a quota. */
final class KubernetesQuotaIT {
  private static final String PREFIX = "/registry/configmaps/default/";

  @TempDir private Path folder;

  private static Command create(ApiServer api, String... object) {
    try {
      String data = "--from-literal=data=" + "x".repeat(60_000);
      return api.tryKubectl(
          Stream.of(List.of("create"), List.of(object), List.of(data))
              .flatMap(List::stream)
              .toArray(String[]::new));
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void limit(OurNode node, long bytesMax) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", node.port()).usePlaintext().build();
    try {
      var quota = QuotaSetRequest.newBuilder().setPrefix(ByteString.copyFromUtf8(PREFIX));
      var _ = QuotasGrpc.newBlockingStub(channel).set(quota.setBytesMax(bytesMax).build());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void refusalIsShownOnceAndEndsAfterADeleteAndTheApiServersCompaction() throws Exception {
    Programs.require("kube-apiserver");
    try (OurNode node = OurNode.startReady(folder.resolve("store"), "memory", Map.of());
        ApiServer api =
            ApiServer.start(
                folder.resolve("api"),
                List.of("http://127.0.0.1:" + node.port()),
                "--etcd-compaction-interval=1s")) {
      limit(node, 100_000);
      assertEquals(0, create(api, "configmap", "first").exitCode());

      Command refused = create(api, "configmap", "second");

      assertNotEquals(0, refused.exitCode());
      String cause = "quota exceeded: the prefix \"" + PREFIX + "\" may hold 100000 bytes";
      assertTrue(refused.errors().contains(cause), refused::errors);
      // etcd's client logs each attempt of each call.
      List<String> attempts =
          api.log()
              .lines()
              .filter(line -> line.contains("\"attempt\"") && line.contains("quota exceeded"))
              .toList();
      assertEquals(1, attempts.size(), attempts::toString);
      assertFalse(api.kubectl("get", "configmaps", "-oname").contains("second"));
      assertEquals(0, create(api, "secret", "generic", "beside").exitCode());
      assertEquals("ok", api.kubectl("get", "--raw=/readyz").strip());

      api.kubectl("delete", "configmap", "first");

      Await.until(
          "a compaction makes room", () -> create(api, "configmap", "second").exitCode() == 0);
    }
  }
}
