package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test that random users with random roles get the same responses as from etcd. {@code
 * -Dmetastore.seed=...} repeats a run.
 */
final class AuthDifferentialIT {
  private static final long SEED = Seed.of("AuthDifferentialIT");
  private static final int STEPS = Integer.getInteger("metastore.differential.auth.steps", 600);

  /** Some seeds lock all users out early, and need more steps until enough calls are allowed. */
  private static final int STEPS_MAX = 10 * STEPS;

  private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

  private static final List<String> USERS = List.of("root", "u1", "u2");

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  @Test
  void everyAnswerAboutUsersIsEtcds() throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, SEED % 2 == 0 ? "memory" : "rocksdb");
        AuthClient theirs = new AuthClient(etcd.port());
        AuthClient ours = new AuthClient(node.port())) {
      compare(theirs, ours);
    }
  }

  @Test
  void everyAnswerInJsonIsEtcds() throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, "memory");
        AuthClient theirs =
            new AuthClient(
                new GatewayChannel(etcd.port(), loop.group(), KnownDifference.OLD_ETCD));
        AuthClient ours = new AuthClient(new GatewayChannel(node.port(), loop.group(), false))) {
      compare(theirs, ours);
    }
  }

  private static void compare(AuthClient theirs, AuthClient ours) {
    System.out.println("AuthDifferentialIT: seed " + SEED);
    Map<String, Integer> outcomes = new TreeMap<>();
    RandomAuth random = new RandomAuth(new Random(SEED));
    for (int step = 0; step < STEPS || (step < STEPS_MAX && !isVaried(outcomes)); step++) {
      if (step % 100 == 0) {
        letAllIn(theirs);
        letAllIn(ours);
      }
      RandomAuth.Call call = random.next();
      String expected = theirs.answer(call);
      int number = step;
      assertEquals(
          expected,
          ours.answer(call),
          () -> "seed " + SEED + " step " + number + ", " + call.actor() + ": " + call.request());
      outcomes.merge(expected.startsWith("header") ? "done" : expected, 1, Integer::sum);
    }
    System.out.println("AuthDifferentialIT: " + outcomes);
    assertTrue(isVaried(outcomes), outcomes.toString());
  }

  /** Returns true if enough calls were allowed and enough were refused. */
  private static boolean isVaried(Map<String, Integer> outcomes) {
    return outcomes.getOrDefault("done", 0) > STEPS / 10
        && outcomes.getOrDefault(DENIED, 0) > STEPS / 50;
  }

  /** Restores all users and their tokens, and the role of root. */
  private static void letAllIn(AuthClient client) {
    client.disable();
    for (String user : USERS) {
      client.answer(call(AuthUserAddRequest.newBuilder().setName(user).setPassword("a").build()));
      client.answer(
          call(AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword("a").build()));
    }
    client.answer(
        call(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build()));
    client.answer(call(AuthEnableRequest.getDefaultInstance()));
    for (String user : USERS) {
      client.answer(call(AuthenticateRequest.newBuilder().setName(user).setPassword("a").build()));
    }
  }

  private static RandomAuth.Call call(Message request) {
    return new RandomAuth.Call("root", request);
  }
}
