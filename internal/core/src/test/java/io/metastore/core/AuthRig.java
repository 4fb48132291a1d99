package io.metastore.core;

import static io.metastore.core.Texts.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.token.TokenTable;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthRoleGrantPermissionRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Store with users on a {@link StoreRig}. Barriers pass and scans run as soon as a call waits for
 * them. Belongs to one thread.
 */
final class AuthRig implements AutoCloseable {
  static final Identity ROOT = Identity.of(AuthState.ROOT);

  final StoreRig rig;
  final TokenTable tokens;
  final AuthFacade auth;
  private long now;

  AuthRig(Path directory) throws IOException {
    rig = new StoreRig(directory);
    tokens = new TokenTable(Duration.ofMinutes(5), Long.MAX_VALUE, () -> now, () -> 0);
    auth = new AuthFacade(rig.published, rig.consensus.ports(), rig.store, tokens);
    rig.listen(new ApplyListeners(List.of(auth), changes -> {}, tokens::applied, () -> {}));
  }

  /** Moves the clock of the tokens forward. */
  void pass(long nanos) {
    now += nanos;
  }

  /** Returns the store for a user. */
  MetadataStore as(String user) {
    return rig.store.as(Identity.of(user));
  }

  MetadataStore asNobody() {
    return rig.store.as(Identity.ANONYMOUS);
  }

  /** Returns the error code of a call; empty if it succeeded. */
  Optional<ErrorCode> refusal(CompletableFuture<?> call) {
    try {
      done(call);
      return Optional.empty();
    } catch (MetastoreException e) {
      return Optional.of(e.code());
    }
  }

  <R> R done(CompletableFuture<R> call) {
    while (!call.isDone()) {
      CompletableFuture<Void> barrier = rig.consensus.barriers.poll();
      if (barrier != null) {
        barrier.complete(null);
      } else if (rig.scans.isEmpty()) {
        // The call is on a thread of the disk. A timeout means that nothing will end it.
        var _ = call.handle((result, failure) -> true).orTimeout(1, TimeUnit.MINUTES).join();
      }
      rig.scan();
    }
    try {
      return call.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof MetastoreException refused ? refused : e;
    }
  }

  <R extends Message> R change(Identity caller, AuthCommand.Builder command, Class<R> type) {
    return done(auth.change(caller, command.build(), type, StoreRig.TIMEOUT));
  }

  Optional<ErrorCode> refusal(Identity caller, AuthCommand.Builder command) {
    return refusal(auth.change(caller, command.build(), Message.class, StoreRig.TIMEOUT));
  }

  Message change(AuthCommand.Builder command) {
    return change(Identity.TRUSTED, command, Message.class);
  }

  /** Adds a user with a role of the same name, which has one permission. */
  void user(String name, Permission.Type type, String key, String rangeEnd) {
    change(addUser(name));
    change(AuthCommand.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName(name)));
    change(grantRole(name, name));
    change(grant(name, type, key, rangeEnd));
  }

  /** Adds root with its role and enables authentication. */
  void enable() {
    change(addUser(AuthState.ROOT));
    change(grantRole(AuthState.ROOT, AuthState.ROOT));
    change(AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
  }

  static AuthCommand.Builder addUser(String name) {
    return AuthCommand.newBuilder()
        .setUserAdd(AuthUserAddRequest.newBuilder().setName(name).setHashedPassword("aGFzaA=="));
  }

  static AuthCommand.Builder grantRole(String user, String role) {
    return AuthCommand.newBuilder()
        .setUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
  }

  static AuthCommand.Builder grant(String role, Permission.Type type, String key, String rangeEnd) {
    return AuthCommand.newBuilder()
        .setRoleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(
                    Permission.newBuilder()
                        .setPermType(type)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(rangeEnd))));
  }

  static RangeRequest range(String key, String rangeEnd) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(rangeEnd)).build();
  }

  Optional<ErrorCode> reading(String user, String key, String rangeEnd) {
    return refusal(as(user).range(range(key, rangeEnd), StoreRig.TIMEOUT));
  }

  Optional<ErrorCode> putting(String user, String key) {
    return refusal(as(user).put(put(key), StoreRig.TIMEOUT));
  }

  static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(ByteString.EMPTY).build();
  }

  @Override
  public void close() {
    rig.close();
  }
}
