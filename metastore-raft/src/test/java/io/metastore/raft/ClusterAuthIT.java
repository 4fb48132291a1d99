package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.Identity;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and tokens in a cluster. */
final class ClusterAuthIT {
  static final Identity ROOT = Identity.of("root");

  @TempDir private Path temp;

  private static void change(Node node, AuthCommand.Builder command) throws Exception {
    var _ = get(node.auth().change(Identity.TRUSTED, command.build(), Message.class, TIMEOUT));
  }

  /** Creates the user root and enables authentication. */
  static void enable(Node node) throws Exception {
    change(
        node, AuthCommand.newBuilder().setUserAdd(AuthUserAddRequest.newBuilder().setName("root")));
    change(
        node,
        AuthCommand.newBuilder()
            .setUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
    change(node, AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
  }

  /** Issues a token for root. */
  static String token(Node node) throws Exception {
    long revision = Nodes.read(node.auth()::currentState).revision();
    return get(node.auth().issueToken("root", revision, TIMEOUT)).getToken();
  }

  static ErrorCode refusal(CompletableFuture<?> call) {
    ExecutionException thrown = assertThrows(ExecutionException.class, () -> get(call));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }

  private static CompletableFuture<?> put(Node node, Identity caller) {
    return node.store()
        .as(caller)
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build(), TIMEOUT);
  }

  @Test
  @DisplayName("67: every member knows a token that one of them issued")
  void everyMemberKnowsATokenThatOneIssued() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      enable(cluster.node("n1"));
      String token = token(cluster.node(cluster.follower()));
      for (Node node : cluster.nodes()) {
        assertEquals(ROOT, Nodes.read(() -> node.auth().identify(token)));
        assertEquals(ErrorCode.USER_EMPTY, refusal(put(node, Identity.ANONYMOUS)));
      }
    }
  }

  @Test
  void aChangeOfTheMembersIsCheckedWhereItIsApplied() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      enable(cluster.node("n1"));
      change(
          cluster.node("n1"),
          AuthCommand.newBuilder().setUserAdd(AuthUserAddRequest.newBuilder().setName("alice")));
      MemberAddRequest add =
          MemberAddRequest.newBuilder()
              .addPeerURLs(cluster.reserve("n4").toString())
              .setIsLearner(true)
              .build();
      for (Node node : cluster.nodes()) {
        ClusterStore members = node.cluster();
        assertEquals(
            ErrorCode.USER_EMPTY, refusal(members.as(Identity.ANONYMOUS).memberAdd(add, TIMEOUT)));
        assertEquals(
            ErrorCode.PERMISSION_DENIED,
            refusal(members.as(Identity.of("alice")).memberAdd(add, TIMEOUT)));
      }
      ClusterStore follower = cluster.node(cluster.follower()).cluster();
      assertEquals(4, get(follower.as(ROOT).memberAdd(add, TIMEOUT)).getMembersCount());
    }
  }

  @Test
  void theReplayAfterACrashIssuesNoTokenAgain() throws Exception {
    Path data = temp.resolve("data");
    Path crashed = temp.resolve("crashed");
    int port = FreePorts.next();
    String token;
    try (Node node = Nodes.startReady(Nodes.options(data, Nodes.provider("memory"), port))) {
      enable(node);
      token = token(node);
      DataCopies.copy(data, crashed);
    }
    try (Node node = Nodes.startReady(Nodes.options(crashed, Nodes.provider("memory"), port))) {
      assertTrue(node.auth().state().enabled());
      assertEquals(ErrorCode.INVALID_AUTH_TOKEN, refusal(node.auth().identify(token)));
      assertEquals(ROOT, get(node.auth().identify(token(node))));
    }
  }
}
