package io.metastore.core.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthDisableResponse;
import io.metastore.core.message.AuthEnableResponse;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.TokenIssue;
import io.metastore.core.message.User;

/**
 * Commands on users and roles, with their responses (behaviours 65, 68, 74, 75 and 77 of the
 * contract; etcd {@code server/auth/store.go}). The headers of the responses carry only the store's
 * revision, which these commands do not change.
 *
 * <p>Belongs to the apply thread.
 */
public final class AuthCommands {
  private AuthCommands() {}

  /**
   * Applies a command.
   *
   * @param index log index of the command's entry
   * @param storeRevision revision for the header of the response
   * @throws MetastoreException if the command is refused; nothing was changed
   */
  public static Message.Builder apply(
      AuthLedger ledger, AuthCommand command, long index, long storeRevision) {
    Message.Builder response =
        switch (command.getChangeCase()) {
          case ENABLE -> enable(ledger);
          case DISABLE -> disable(ledger);
          case ISSUE_TOKEN -> issue(ledger, command.getIssueToken(), index);
          case USER_ADD -> UserCommands.add(ledger, command.getUserAdd());
          case USER_DELETE -> UserCommands.delete(ledger, command.getUserDelete());
          case USER_CHANGE_PASSWORD ->
              UserCommands.changePassword(ledger, command.getUserChangePassword());
          case USER_GRANT_ROLE -> UserCommands.grant(ledger, command.getUserGrantRole());
          case USER_REVOKE_ROLE -> UserCommands.revoke(ledger, command.getUserRevokeRole());
          case ROLE_ADD -> RoleCommands.add(ledger, command.getRoleAdd());
          case ROLE_DELETE -> RoleCommands.delete(ledger, command.getRoleDelete());
          case ROLE_GRANT_PERMISSION ->
              RoleCommands.grant(ledger, command.getRoleGrantPermission());
          case ROLE_REVOKE_PERMISSION ->
              RoleCommands.revoke(ledger, command.getRoleRevokePermission());
          case ROLE_OPERATION -> RoleCommands.setOperation(ledger, command.getRoleOperation());
          case CHANGE_NOT_SET ->
              throw new IllegalStateException(
                  "log entry " + index + " has an auth command that this release does not know");
        };
    return withHeader(response, ResponseHeader.newBuilder().setRevision(storeRevision).build());
  }

  /**
   * Merges a header into a response of any type: each has it as field 1, so that the bytes of one
   * fit all. A lookup of the field by its name would load the descriptors of all messages, which
   * takes the apply thread 70 ms of processor time.
   */
  public static Message.Builder withHeader(Message.Builder response, ResponseHeader header) {
    try {
      return response.mergeFrom(
          AuthEnableResponse.newBuilder().setHeader(header).build().toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("no header fits " + response.getClass(), e);
    }
  }

  private static Message.Builder enable(AuthLedger ledger) {
    if (!ledger.state().enabled()) {
      User root =
          ledger
              .state()
              .user(AuthState.ROOT)
              .orElseThrow(() -> MetastoreException.of(ErrorCode.ROOT_USER_NOT_EXIST));
      if (!root.getRolesList().contains(AuthState.ROOT)) {
        throw MetastoreException.of(ErrorCode.ROOT_ROLE_NOT_EXIST);
      }
      ledger.enable(true);
    }
    return AuthEnableResponse.newBuilder();
  }

  private static Message.Builder disable(AuthLedger ledger) {
    if (ledger.state().enabled()) {
      ledger.enable(false);
      ledger.addTokenChange(new TokenChange.AllDropped());
    }
    return AuthDisableResponse.newBuilder();
  }

  /**
   * Issues or ends a token. A new one is refused if users or roles have changed since the password
   * was checked, because the password may be another one now.
   */
  private static Message.Builder issue(AuthLedger ledger, TokenIssue issue, long index) {
    if (!ledger.state().enabled()) {
      throw MetastoreException.of(ErrorCode.AUTH_NOT_ENABLED);
    }
    if (issue.getCheckedRevision() == 0 && !issue.getPrefixDigest().isEmpty()) {
      ledger.addTokenChange(new TokenChange.Ended(issue.getPrefixDigest()));
      return AuthenticateResponse.newBuilder();
    }
    if (issue.getCheckedRevision() != ledger.state().revision()) {
      throw MetastoreException.of(ErrorCode.AUTH_OLD_REVISION);
    }
    String digest =
        issue.getPrefixDigest().isEmpty()
            ? TokenChange.Issued.digestOf(issue.getPrefix())
            : issue.getPrefixDigest();
    ledger.addTokenChange(new TokenChange.Issued(digest + "." + index, issue.getUser()));
    // The member that has chosen the letters puts them in front.
    return AuthenticateResponse.newBuilder().setToken("." + index);
  }
}
