package io.metastore.core;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.api.ClusterOperation;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublicationListener;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.AuthCommands;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.auth.TokenChange;
import io.metastore.core.auth.token.TokenTable;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.AuthUserListResponse;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.Permission;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.Role;
import io.metastore.core.message.TokenIssue;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.version.ClusterVersion;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Façade for users and roles. Changes go through the log; queries are answered from the current
 * state, behind the read barrier.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class AuthFacade implements AuthStore, PublicationListener {
  private static final int PREFIX_LETTERS = 16;
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

  private static final Permission EVERYTHING =
      Permission.newBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setRangeEnd(ByteString.copyFrom(new byte[] {0}))
          .build();

  private final PublishedViews views;
  private final Consensus consensus;
  private final ReplicatedStore store;
  private final TokenTable tokens;
  // Thread-safe.
  private final SecureRandom random = new SecureRandom();
  private final CompletableFuture<Void> enabled = new CompletableFuture<>();

  /**
   * Creates the façade. It must be a listener for publications. The caller keeps ownership of all
   * arguments.
   *
   * @param store the façade whose path into the log is used for changes
   * @param tokens the tokens of this member, kept up to date by the state machine
   */
  public AuthFacade(
      PublishedViews views, Consensus consensus, ReplicatedStore store, TokenTable tokens) {
    this.views = views;
    this.consensus = consensus;
    this.store = store;
    this.tokens = tokens;
    noticeEnabled();
  }

  @Override
  public void published(PublishedView view, List<Change> changes) {
    noticeEnabled();
  }

  private void noticeEnabled() {
    if (state().enabled()) {
      enabled.complete(null);
    }
  }

  @Override
  public AuthState state() {
    return views.auth();
  }

  @Override
  public CompletableFuture<AuthState> currentState() {
    return consensus.readBarrier().await().thenApply(passed -> views.auth());
  }

  @Override
  public CompletableFuture<Void> enabled() {
    return enabled.copy();
  }

  @Override
  public CompletableFuture<Identity> identify(String token) {
    // Read before the tokens: a token is known before its entry counts as applied.
    long appliedIndex = views.state().appliedIndex();
    Optional<Identity> known = find(token);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(known.get());
    }
    if (issuedAt(token) <= appliedIndex) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN));
    }
    // The token's entry was committed before the client received the token, so this member knows
    // the token once it has passed the barrier.
    return consensus
        .readBarrier()
        .await()
        .thenApply(
            passed ->
                find(token).orElseThrow(() -> MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN)));
  }

  private Optional<Identity> find(String token) {
    return tokens.use(token).map(Identity::of);
  }

  /** Returns the index of the log entry that created a token; 0 if the text is no token. */
  private static long issuedAt(String token) {
    int dot = token.indexOf('.');
    try {
      return dot < 0 ? 0 : Long.parseLong(token.substring(dot + 1));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  @Override
  public CompletableFuture<AuthenticateResponse> issueToken(
      String user, long checkedRevision, Duration timeout) {
    String prefix = prefix();
    TokenIssue.Builder issue =
        TokenIssue.newBuilder().setUser(user).setCheckedRevision(checkedRevision);
    if (views.hasReached(ClusterVersion.V8)) {
      issue.setPrefixDigest(TokenChange.Issued.digestOf(prefix));
    } else {
      issue.setPrefix(prefix);
    }
    return changeTokens(issue, timeout)
        .thenApply(issued -> issued.toBuilder().setToken(prefix + issued.getToken()).build());
  }

  @Override
  public CompletableFuture<Void> endToken(String token, Duration timeout) {
    String digest = TokenChange.Issued.digestOf(token);
    return changeTokens(TokenIssue.newBuilder().setPrefixDigest(digest), timeout)
        .thenAccept(_ -> {});
  }

  @Override
  public boolean hasEnded(String token) {
    return tokens.hasEnded(token);
  }

  private CompletableFuture<AuthenticateResponse> changeTokens(
      TokenIssue.Builder issue, Duration timeout) {
    AuthCommand command = AuthCommand.newBuilder().setIssueToken(issue).build();
    return change(Identity.ANONYMOUS, command, AuthenticateResponse.class, timeout);
  }

  private String prefix() {
    StringBuilder prefix = new StringBuilder(PREFIX_LETTERS);
    for (int i = 0; i < PREFIX_LETTERS; i++) {
      prefix.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return prefix.toString();
  }

  @Override
  public <R extends Message> CompletableFuture<R> change(
      Identity identity, AuthCommand command, Class<R> responseType, Duration timeout) {
    if (!command.hasRoleOperation()) {
      return propose(identity, command, responseType, timeout);
    }
    // Behind the barrier, because another member may just have raised the cluster version.
    return permitted(identity, Permissions::requireAdmin)
        .thenCompose(
            state -> {
              boolean known =
                  ClusterOperation.ofText(command.getRoleOperation().getOperation()).isPresent();
              if (!known
                  || views.query(StoredVersion::of).getNumber() < ClusterVersion.V8.number()) {
                throw MetastoreException.of(ErrorCode.NOT_CAPABLE);
              }
              return propose(identity, command, responseType, timeout);
            });
  }

  private <R extends Message> CompletableFuture<R> propose(
      Identity identity, AuthCommand command, Class<R> responseType, Duration timeout) {
    return store
        .as(identity)
        .writes()
        .propose(
            () -> requireNoPassword(command),
            Proposal.newBuilder().setAuth(command),
            timeout,
            Message.Builder.class,
            response ->
                responseType.cast(
                    AuthCommands.withHeader(response, consensus.status().header(0)).build()));
  }

  private static void requireNoPassword(AuthCommand command) {
    if (!command.getUserAdd().getPassword().isEmpty()
        || !command.getUserChangePassword().getPassword().isEmpty()) {
      throw new IllegalStateException("a password must not reach the log, only its hash");
    }
  }

  @Override
  public CompletableFuture<AuthStatusResponse> status() {
    return currentState()
        .thenApply(
            state ->
                AuthStatusResponse.newBuilder()
                    .setHeader(header())
                    .setEnabled(state.enabled())
                    .setAuthRevision(state.revision())
                    .build());
  }

  @Override
  public CompletableFuture<AuthUserGetResponse> userGet(
      Identity caller, AuthUserGetRequest request) {
    return permitted(caller, permissions -> permissions.checkUserGet(request.getName()))
        .thenApply(
            state ->
                AuthUserGetResponse.newBuilder()
                    .setHeader(header())
                    .addAllRoles(
                        state
                            .user(request.getName())
                            .orElseThrow(() -> MetastoreException.of(ErrorCode.USER_NOT_FOUND))
                            .getRolesList())
                    .build());
  }

  @Override
  public CompletableFuture<AuthUserListResponse> userList(Identity caller) {
    return permitted(caller, Permissions::requireAdmin)
        .thenApply(
            state ->
                AuthUserListResponse.newBuilder()
                    .setHeader(header())
                    .addAllUsers(state.users().keySet())
                    .build());
  }

  @Override
  public CompletableFuture<AuthRoleGetResponse> roleGet(
      Identity caller, AuthRoleGetRequest request) {
    return permitted(caller, permissions -> permissions.checkRoleGet(request.getRole()))
        .thenApply(
            state -> {
              Role role =
                  state
                      .role(request.getRole())
                      .orElseThrow(() -> MetastoreException.of(ErrorCode.ROLE_NOT_FOUND));
              AuthRoleGetResponse.Builder response =
                  AuthRoleGetResponse.newBuilder().setHeader(header());
              return request.getRole().equals(AuthState.ROOT)
                  ? response.addPerm(EVERYTHING).build()
                  : response
                      .addAllPerm(role.getKeyPermissionList())
                      .addAllMetastoreOperations(role.getMetastoreOperationsList())
                      .build();
            });
  }

  @Override
  public CompletableFuture<AuthRoleListResponse> roleList(Identity caller) {
    return permitted(caller, Permissions::requireAdmin)
        .thenApply(
            state ->
                AuthRoleListResponse.newBuilder()
                    .setHeader(header())
                    .addAllRoles(state.roles().keySet())
                    .build());
  }

  private CompletableFuture<AuthState> permitted(Identity caller, Consumer<Permissions> check) {
    return currentState()
        .thenApply(
            state -> {
              check.accept(Permissions.of(state, caller));
              return state;
            });
  }

  private ResponseHeader header() {
    return consensus.status().header(views.state().revision());
  }
}
