package io.metastore.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthDisableRequest;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserDeleteRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens of a member whose store is replaced by a copy of another member's. */
final class TokensAfterSnapshotTest {
  private static final Optional<ErrorCode> INVALID = Optional.of(ErrorCode.INVALID_AUTH_TOKEN);

  private static final AuthCommand.Builder DELETE =
      AuthCommand.newBuilder().setUserDelete(AuthUserDeleteRequest.newBuilder().setName("alice"));

  private AuthRig rig;
  private String token;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    rig = new AuthRig(directory);
    rig.change(AuthRig.addUser("alice"));
    rig.enable();
    token = login();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private String login() {
    return rig.done(rig.auth.issueToken("alice", rig.auth.state().revision(), StoreRig.TIMEOUT))
        .getToken();
  }

  /** Makes changes in the engine that the member does not apply, and has it continue from there. */
  private void skip(Runnable changes) {
    StateMachine own = rig.rig.machine;
    try (PublishedStore other = PublishedStore.open(rig.rig.engine)) {
      rig.rig.machine =
          StateMachine.of(
              rig.rig.engine, other, rig.rig.consensus, ApplyListeners.NONE, MemoryBudget.ofHeap());
      changes.run();
    }
    rig.rig.machine = own;
    own.reload();
  }

  private void assertRevokedBy(AuthCommand.Builder... skipped) {
    skip(() -> List.of(skipped).forEach(rig::change));
    assertEquals(INVALID, rig.refusal(rig.auth.identify(token)));
  }

  private static AuthCommand.Builder password(String hash) {
    return AuthCommand.newBuilder()
        .setUserChangePassword(
            AuthUserChangePasswordRequest.newBuilder().setName("alice").setHashedPassword(hash));
  }

  @Test
  void aRepairKeepsTheTokens() {
    rig.rig.machine.reload();
    assertEquals(Identity.of("alice"), rig.done(rig.auth.identify(token)));
  }

  @Test
  void skippedWritesAndLoginsKeepTheTokensButAddNone() {
    List<String> unseen = new ArrayList<>();
    skip(
        () -> {
          assertEquals(Optional.empty(), rig.putting("root", "k"));
          unseen.add(login());
        });
    assertEquals(Identity.of("alice"), rig.done(rig.auth.identify(token)));
    assertEquals(INVALID, rig.refusal(rig.auth.identify(unseen.getFirst())));
  }

  @Test
  void aSkippedChangeOfThePasswordRevokes() {
    assertRevokedBy(password("b3RoZXI="));
  }

  @Test
  void aSkippedChangeToTheSamePasswordRevokes() {
    assertRevokedBy(password("aGFzaA=="));
  }

  @Test
  void aSkippedDeletionRevokes() {
    assertRevokedBy(DELETE);
  }

  @Test
  void aSkippedDeletionRevokesAlthoughTheUserIsBack() {
    assertRevokedBy(DELETE, AuthRig.addUser("alice"));
  }

  @Test
  void aSkippedTimeWithoutAuthenticationRevokes() {
    assertRevokedBy(
        AuthCommand.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()),
        AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
  }

  @Test
  void tokensAreRevokedBeforeReadersSeeTheNewStore() {
    List<Long> seen = new ArrayList<>();
    long before = rig.auth.state().revision();
    rig.rig.listen(
        new ApplyListeners(
            List.of(), changes -> {}, changes -> seen.add(rig.auth.state().revision()), () -> {}));
    skip(() -> rig.change(DELETE));
    assertEquals(List.of(before), seen);
  }
}
