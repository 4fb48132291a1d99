package io.metastore.app.auth;

import at.favre.lib.crypto.bcrypt.Radix64Encoder;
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
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.User;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.StartException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Turns authentication on in a cluster that has never had a user or a role (ADR 98).
 *
 * <p>It proposes the commands that a person would: add the user root, add the role root, grant it,
 * and enable authentication. Any number of members may do that at once, and each continues where
 * the others have stopped. The salt of root's hash has a fixed beginning, which tells unfinished
 * work of this class from that of a person.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class InitialRoot {
  private static final Logger LOG = LoggerFactory.getLogger(InitialRoot.class);

  /** Beginning of the salt, as a hash shows it. It has six bytes, and the other ten are random. */
  private static final String MARK = "Initial.";

  private static final int SALT_BYTES = 16;
  private static final int SALT_OFFSET = "$2a$10$".length();

  /** Auth revision after the last step. Only turning authentication off again raises it. */
  private static final long LAST_REVISION = AuthState.none().revision() + 3;

  private static final Duration STEP_MAX = Duration.ofSeconds(5);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final String name;
  private final AuthStore auth;
  private final PasswordFile file;
  private final boolean required;
  private final Consumer<AuthCommand> applied;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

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
    return isPending(auth.state());
  }

  private static boolean isPending(AuthState state) {
    if (state.enabled() || state.revision() > LAST_REVISION) {
      return false;
    }
    return state.users().isEmpty()
        ? state.revision() <= AuthState.none().revision()
        : state.user(AuthState.ROOT).filter(InitialRoot::isMarked).isPresent();
  }

  private static boolean isMarked(User root) {
    return root.getPassword().toString(StandardCharsets.US_ASCII).startsWith(MARK, SALT_OFFSET);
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
      String password = file.password();
      AuthState state = currentState();
      User root = state.user(AuthState.ROOT).orElse(null);
      if (root != null
          && state.enabled()
          && !passwords.matches(password, root.getPassword().toByteArray()).get()) {
        // Somebody who has changed the password knows that the file is outdated.
        LogLine.at(LOG, isMarked(root) ? Level.WARN : Level.INFO)
            .addKeyValue("name", name)
            .log(
                "root has another password than the one in initial-root-password-file, which counts"
                    + " only in a new cluster; log in with root's present password, and change it with"
                    + " `metastore user passwd root`");
      }
    } catch (StartException | ExecutionException e) {
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .addKeyValue("because", e.getMessage())
          .log("initial-root-password-file cannot be compared with root's password");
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
    while (!auth.state().enabled()) {
      try {
        // The own store may be older than the cluster's users.
        AuthState state = auth.currentState().get();
        if (!isPending(state)) {
          warnIfOpen(state);
          return;
        }
        AuthCommand step = nextStep(state, passwords);
        var unused = auth.change(Identity.TRUSTED, step, Message.class, STEP_MAX).get();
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
        || code == ErrorCode.USER_ALREADY_EXIST
        || code == ErrorCode.ROLE_ALREADY_EXIST;
  }

  private void warnIfOpen(AuthState state) {
    if (!state.enabled()) {
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .log(
              "authentication is off, and initial-root-password-file does not turn it on in a"
                  + " cluster that has had users or roles; run `metastore auth enable`");
    }
  }

  private AuthCommand nextStep(AuthState state, Passwords passwords)
      throws StartException, InterruptedException, ExecutionException {
    String root = AuthState.ROOT;
    AuthCommand.Builder step = AuthCommand.newBuilder();
    Optional<User> user = state.user(root);
    if (user.isEmpty()) {
      String hash = passwords.hash(file.password(), markedSalt()).get();
      step.setUserAdd(AuthUserAddRequest.newBuilder().setName(root).setHashedPassword(hash));
    } else if (state.role(root).isEmpty()) {
      step.setRoleAdd(AuthRoleAddRequest.newBuilder().setName(root));
    } else if (!user.get().getRolesList().contains(root)) {
      step.setUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(root).setRole(root));
    } else {
      step.setEnable(AuthEnableRequest.getDefaultInstance());
    }
    return step.build();
  }

  private static byte[] markedSalt() {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    byte[] mark = new Radix64Encoder.Default().decode(MARK.getBytes(StandardCharsets.US_ASCII));
    System.arraycopy(mark, 0, salt, 0, mark.length);
    return salt;
  }
}
