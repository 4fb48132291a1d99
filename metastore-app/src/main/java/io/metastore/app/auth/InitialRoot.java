package io.metastore.app.auth;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserDeleteRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.User;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.StartException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns authentication on, with the password of a file for root, if the member finds it off at its
 * start (ADR 18).
 *
 * <p>It proposes the commands that a person would: add the user root, add the role root, grant it,
 * and enable authentication. Any number of members may do that at once, and each continues where
 * the others have stopped. A user root with another password is deleted first, because anybody may
 * have added it.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class InitialRoot {
  private static final Logger LOG = LoggerFactory.getLogger(InitialRoot.class);

  private static final Duration STEP_MAX = Duration.ofSeconds(5);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final String name;
  private final AuthStore auth;
  private final PasswordFile file;
  private final boolean required;
  private final Consumer<AuthCommand> applied;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  // Belongs to the task. Members with different files must not replace root in turns for ever.
  private boolean replacedRoot;

  /**
   * Creates the task without starting it.
   *
   * @param name the member's name, for the log
   * @param required true to give up if the cluster needs the file and it cannot be used
   * @param applied receives each command of this member that has taken effect
   */
  public InitialRoot(
      String name,
      AuthStore auth,
      PasswordFile file,
      boolean required,
      Consumer<AuthCommand> applied) {
    this.name = name;
    this.auth = auth;
    this.file = file;
    this.required = required;
    this.applied = applied;
  }

  /** Returns true while no client may be served, as far as this member's store knows. */
  public boolean isPending() {
    return (!finished.isDone() || finished.isCompletedExceptionally()) && !auth.state().enabled();
  }

  /** Runs until the cluster needs no further step. Repeats a step for as long as it fails. */
  public void run(Passwords passwords) throws InterruptedException {
    try {
      takeSteps(passwords);
    } catch (StartException e) {
      finished.completeExceptionally(e);
      return;
    }
    finished.complete(null);
    if (file.isRegular()) {
      compareWithCluster(passwords);
    }
  }

  /** Says so if root cannot log in with the file, as after a new secret beside an old volume. */
  private void compareWithCluster(Passwords passwords) throws InterruptedException {
    try {
      String password = file.newPassword();
      AuthState state = currentState();
      User root = state.user(AuthState.ROOT).orElse(null);
      if (root != null
          && state.enabled()
          && !passwords.matches(password, root.getPassword().toByteArray()).get()) {
        LogLine.warn(LOG)
            .addKeyValue("name", name)
            .log(
                "root has another password than the one in initial-root-password-file, which sets"
                    + " it only while authentication is off; put root's present password into the"
                    + " file, or change it with `metastore user passwd root`");
      }
    } catch (StartException | ExecutionException e) {
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .addKeyValue("because", e.getMessage())
          .log(
              "initial-root-password-file is unusable; if root's password came from it, change that"
                  + " with `metastore user passwd root`, and put only the new one into the file");
    }
  }

  /** Waits for a leader, because the own store may have an older password. */
  private AuthState currentState() throws InterruptedException {
    while (true) {
      try {
        return auth.currentState().get();
      } catch (ExecutionException e) {
        TaskScope.pause(RETRY_INTERVAL.toNanos());
      }
    }
  }

  /**
   * Returns a future that completes when {@link #run} has found that no step is left. It fails with
   * a {@link StartException} if a required file cannot be used.
   */
  public CompletableFuture<Void> finished() {
    return finished.copy();
  }

  private void takeSteps(Passwords passwords) throws InterruptedException, StartException {
    String reported = "";
    while (true) {
      try {
        // The own store may be older than the cluster's users.
        AuthState state = auth.currentState().get();
        if (state.enabled()) {
          return;
        }
        AuthCommand step = nextStep(state, passwords);
        var _ = auth.change(Identity.TRUSTED, step, Message.class, STEP_MAX).get();
        replacedRoot |= step.hasUserDelete();
        applied.accept(step);
        if (step.hasEnable()) {
          LogLine.info(LOG)
              .addKeyValue("name", name)
              .log("authentication is on, and the user root has the initial password");
        }
      } catch (ExecutionException | StartException e) {
        if (required && e instanceof StartException refusal) {
          throw refusal;
        }
        Optional<String> trouble = trouble(e);
        if (isPending() && trouble.isPresent() && !trouble.get().equals(reported)) {
          reported = trouble.get();
          LogLine.warn(LOG)
              .addKeyValue("name", name)
              .addKeyValue("because", reported)
              .log("authentication cannot be turned on yet, so this member serves no clients");
        }
        TaskScope.pause(RETRY_INTERVAL.toNanos());
      }
    }
  }

  private static Optional<String> trouble(Exception failure) {
    Throwable cause = failure instanceof ExecutionException ? failure.getCause() : failure;
    return Optional.ofNullable(cause)
        .filter(why -> !(why instanceof MetastoreException known && isExpected(known.code())))
        .map(Throwable::getMessage);
  }

  /**
   * Returns true if no person is needed: the cluster is not up yet, or another member was faster.
   */
  private static boolean isExpected(ErrorCode code) {
    return code.status() == ErrorCode.Status.UNAVAILABLE
        || code == ErrorCode.USER_NOT_FOUND
        || code == ErrorCode.ROOT_USER_NOT_EXIST
        || code == ErrorCode.ROOT_ROLE_NOT_EXIST
        || code == ErrorCode.INVALID_AUTH_MGMT
        || code == ErrorCode.USER_ALREADY_EXIST
        || code == ErrorCode.ROLE_ALREADY_EXIST;
  }

  private AuthCommand nextStep(AuthState state, Passwords passwords)
      throws StartException, InterruptedException, ExecutionException {
    String root = AuthState.ROOT;
    AuthCommand.Builder step = AuthCommand.newBuilder();
    Optional<User> user = state.user(root);
    if (user.isEmpty()) {
      String hash = passwords.hash(file.newPassword()).get();
      step.setUserAdd(AuthUserAddRequest.newBuilder().setName(root).setHashedPassword(hash));
    } else if (!replacedRoot
        && !passwords.matches(file.newPassword(), user.get().getPassword().toByteArray()).get()) {
      // Unlike a change of the password, this fails if it arrives after authentication is on.
      step.setUserDelete(AuthUserDeleteRequest.newBuilder().setName(root));
    } else if (state.role(root).isEmpty()) {
      step.setRoleAdd(AuthRoleAddRequest.newBuilder().setName(root));
    } else if (!user.get().getRolesList().contains(root)) {
      step.setUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(root).setRole(root));
    } else {
      step.setEnable(AuthEnableRequest.getDefaultInstance());
    }
    return step.build();
  }
}
