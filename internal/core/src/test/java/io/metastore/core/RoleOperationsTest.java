package io.metastore.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Permission;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RoleOperationChange;
import io.metastore.core.version.ClusterVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which changes of a role's operations enter the log. */
final class RoleOperationsTest {
  private static AuthCommand.Builder set(String role, String operation, boolean allowed) {
    return AuthCommand.newBuilder()
        .setRoleOperation(
            RoleOperationChange.newBuilder()
                .setRole(role)
                .setOperation(operation)
                .setAllowed(allowed));
  }

  private static void raise(AuthRig store, ClusterVersion version) {
    Proposal raise =
        Proposal.newBuilder()
            .setMember(MemberCommand.newBuilder().setVersion(version.record()))
            .build();
    assertEquals(
        Optional.empty(),
        store.refusal(store.rig.consensus.ports().log().propose(raise, Duration.ofMinutes(1))));
  }

  @Test
  void onlyRootAllowsAKnownOperationFromVersion8On(@TempDir Path directory) throws IOException {
    try (AuthRig store = new AuthRig(directory)) {
      store.user("ann", Permission.Type.READ, "a", "");
      store.enable();
      raise(store, ClusterVersion.V7);
      assertEquals(
          Optional.of(ErrorCode.NOT_CAPABLE), store.refusal(AuthRig.ROOT, set("ann", "top", true)));

      raise(store, ClusterVersion.V8);
      assertEquals(Optional.empty(), store.refusal(AuthRig.ROOT, set("ann", "top", true)));
      assertEquals(
          Optional.of(ErrorCode.PERMISSION_DENIED),
          store.refusal(Identity.of("ann"), set("ann", "snapshot", true)));
      assertEquals(
          Optional.of(ErrorCode.NOT_CAPABLE), store.refusal(AuthRig.ROOT, set("ann", "fly", true)));
      assertEquals(
          Optional.of(ErrorCode.PERMISSION_NOT_GRANTED),
          store.refusal(AuthRig.ROOT, set("ann", "hash", false)));
      assertEquals(
          Optional.of(ErrorCode.INVALID_AUTH_MGMT),
          store.refusal(AuthRig.ROOT, set("root", "top", false)));
    }
  }
}
