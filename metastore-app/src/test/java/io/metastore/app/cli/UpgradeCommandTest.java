package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.FakeUpgrades;
import io.metastore.app.TestServer;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.Call;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpgradeCommandTest {
  private final TestServer server = new TestServer();
  private final FakeUpgrades upgrades = server.node().upgrades();
  private final String endpoint = "127.0.0.1:" + server.server().addresses().getFirst().getPort();
  private final String named = "Cluster at http://" + endpoint + "\n";

  private record Result(int exitCode, String out, String err) {}

  UpgradeCommandTest() throws Exception {}

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  private static Result upgrade(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        CommandLineInterface.run(
            Stream.concat(Stream.of("upgrade"), Stream.of(arguments)).toArray(String[]::new),
            Map.of(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return new Result(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static MemberSupport member(long id, String name, int min, int max) {
    return MemberSupport.newBuilder().setId(id).setName(name).setMin(min).setMax(max).build();
  }

  @Test
  void statusNamesEachMemberAndTheNextStep() {
    upgrades.members(member(0xb, "n2", 2, 2), member(-1, "n1", 2, 3), member(0xc, "", 0, 0));
    String table =
        """
        Cluster version: 2
        ID                NAME  SUPPORTS
        c                       no answer
        ffffffffffffffff  n1    2 to 3
        b                 n2    2
        The version cannot be raised, because there is no answer from c: start or remove each such \
        member; version 3 is not supported by n2: restart each such member with the new release.
        """;
    assertEquals(new Result(0, table, named), upgrade("status", "--endpoints=" + endpoint));
  }

  @Test
  void statusIsJsonOnRequest() {
    upgrades.members(member(0xa, "n\"1", 2, 3));
    String json =
        """
        {"version":2,"target":3,"members":[{"id":"a","name":"n\\"1","min":2,"max":3}]}
        """;
    assertEquals(
        new Result(0, json, named), upgrade("status", "--json", "--endpoints=" + endpoint));
  }

  @Test
  void finalizeRaisesTheVersionAndMayBeRepeated() {
    upgrades.members(member(1, "n1", 2, 3), member(2, "n2", 2, 3));
    String to = "--endpoints=" + endpoint;
    assertTrue(upgrade("status", to).out().contains("finalize` raises the version to 3"));
    assertEquals(2, upgrades.version());
    assertEquals(
        new Result(0, "The cluster version is raised from 2 to 3.\n", named),
        upgrade("finalize", to));
    assertEquals(
        new Result(0, "The cluster version is 3 already.\n", named), upgrade("finalize", to));
    assertTrue(upgrade("status", to).out().contains("This is the newest version"));
  }

  @Test
  void finalizeChangesNothingWhileAMemberIsOlderOrSilent() {
    // All of them support 3.
    upgrades.members(member(1, "n1", 2, 4), member(2, "n2", 2, 3), member(3, "n3", 2, 3));
    Result older = upgrade("finalize", "--endpoints=" + endpoint);
    assertEquals(ExitCodes.FAILED, older.exitCode());
    assertTrue(older.err().contains("version 4 is not supported by n2, n3: restart"), older.err());
    upgrades.members(member(1, "n1", 2, 3), member(2, "n2", 0, 0));
    Result silent = upgrade("finalize", "--endpoints=" + endpoint);
    assertEquals(ExitCodes.FAILED, silent.exitCode());
    assertTrue(silent.err().contains("no answer from n2: start or remove"), silent.err());
    assertEquals(2, upgrades.version());
  }

  @Test
  void endpointsThatAreDownOrOldArePassedOver() throws Exception {
    upgrades.members(member(1, "n1", 2, 3));
    String down = "http://127.0.0.1:" + FreePorts.next();
    Server old =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()))
            .build()
            .start();
    try {
      String oldUrl = "http://127.0.0.1:" + old.getPort();
      String unknown = "metastore: " + oldUrl + " runs etcd, which has no `metastore upgrade`";
      assertEquals(
          new Result(ExitCodes.FAILED, "", unknown + "\n"),
          upgrade("status", "--endpoints=" + oldUrl));
      Result result =
          upgrade("finalize", "--endpoints=" + String.join(",", down, oldUrl, endpoint));
      assertEquals(0, result.exitCode(), result::toString);
      List<String> lines = result.err().lines().toList();
      assertEquals(3, lines.size(), result::toString);
      assertTrue(lines.getFirst().contains(down + " does not answer: "), result::toString);
      assertEquals(unknown + "; trying the next endpoint", lines.get(1));
      assertEquals(named.strip(), lines.getLast());
      assertEquals(3, upgrades.version());
    } finally {
      old.shutdownNow();
    }
  }

  @Test
  void invalidArgumentsAreNamed() {
    for (Map.Entry<String, Result> refusal :
        Map.of(
                "status or finalize",
                upgrade(),
                "did you mean finalize?",
                upgrade("finalise"),
                "--endpoints=" + endpoint + ",: ",
                upgrade("status", "--endpoints=" + endpoint + ","))
            .entrySet()) {
      assertEquals(ExitCodes.USAGE, refusal.getValue().exitCode(), refusal::toString);
      assertTrue(refusal.getValue().err().contains(refusal.getKey()), refusal::toString);
    }
  }

  @Test
  void withAuthenticationOnlyRootIsServed(@TempDir Path folder) throws Exception {
    try (OurNode node = OurNode.start(folder, "memory")) {
      String url = "http://127.0.0.1:" + node.port();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", node.port()).usePlaintext().build();
      try {
        enableAuthentication(AuthGrpc.newBlockingStub(channel));
        // The command stops at Status, so the other method is called directly.
        try (RemoteMember app =
            RemoteMember.open(URI.create(url), ConnectOptions.to(url).asUser("app", "pw"))) {
          app.logIn();
          var refused =
              assertThrows(
                  StatusRuntimeException.class,
                  () ->
                      app.call(
                          Call.UPGRADE_FINALIZE,
                          UpgradeRequest.getDefaultInstance(),
                          Duration.ofMinutes(1)));
          assertEquals(
              ErrorCode.PERMISSION_DENIED,
              ErrorCode.ofText(String.valueOf(refused.getStatus().getDescription())));
        }
      } finally {
        channel.shutdownNow();
      }
      String to = "--endpoints=" + url + "," + endpoint;
      String needsRoot = "metastore: " + url + " needs a user with the role root (--user)\n";
      Result refusal = new Result(ExitCodes.FAILED, "", needsRoot);
      assertEquals(refusal, upgrade("status", to));
      assertEquals(refusal, upgrade("status", to, "--user=app:pw"));
      assertEquals(
          new Result(
              0,
              "The cluster version is " + ClusterVersion.NEWEST.number() + " already.\n",
              "Cluster at " + url + "\n"),
          upgrade("finalize", to, "--user=root:pw"));
    }
  }

  private static void enableAuthentication(AuthGrpc.AuthBlockingStub auth) {
    for (String name : List.of("root", "app")) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build());
    }
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }
}
