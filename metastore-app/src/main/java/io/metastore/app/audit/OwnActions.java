package io.metastore.app.audit;

import com.google.protobuf.Message;
import io.metastore.app.audit.AuditLine.Outcome;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.MemberCommand;

/** Source of the lines for what a member does without a client's request. Thread-safe. */
public record OwnActions(AuditLog log) implements NodeMetrics {
  @Override
  public void autoCompacted(long revision) {
    log.add(new AuditLine("Compact", Outcome.OK).with("revision", revision));
  }

  @Override
  public void snapshotSaved(String file) {
    log.add(new AuditLine("Snapshot", Outcome.OK).with("file", file));
  }

  @Override
  public void snapshotFailed(String reason) {
    log.add(new AuditLine("Snapshot", Outcome.FAILED).with("error", reason));
  }

  /** Records a step by which the member turns authentication on in a new cluster. */
  public void usersChanged(AuthCommand step) {
    log.add(
        switch (step.getChangeCase()) {
          case USER_ADD -> done("UserAdd", step.getUserAdd());
          case USER_DELETE -> done("UserDelete", step.getUserDelete());
          case ROLE_ADD -> done("RoleAdd", step.getRoleAdd());
          case USER_GRANT_ROLE -> done("UserGrantRole", step.getUserGrantRole());
          case ENABLE -> done("AuthEnable", step.getEnable());
          default -> throw new IllegalStateException("no such step: " + step.getChangeCase());
        });
  }

  private static AuditLine done(String action, Message request) {
    return RequestFields.copy(request, new AuditLine(action, Outcome.OK));
  }

  @Override
  public void membersChanged(MemberCommand change, boolean certain) {
    Outcome outcome = certain ? Outcome.OK : Outcome.UNKNOWN;
    log.add(
        switch (change.getChangeCase()) {
          case ADD -> RequestFields.copy(change.getAdd(), new AuditLine("MemberAdd", outcome));
          case UPDATE ->
              RequestFields.copy(change.getUpdate(), new AuditLine("MemberUpdate", outcome));
          case PUBLISH ->
              RequestFields.copy(change.getPublish(), new AuditLine("MemberUpdate", outcome));
          case PROMOTE ->
              new AuditLine("MemberPromote", outcome)
                  .with("member", Long.toHexString(change.getPromote()));
          case REMOVE ->
              new AuditLine("MemberRemove", outcome)
                  .with("member", Long.toHexString(change.getRemove()));
          case BOOTSTRAP, SOLE, VERSION, PEER_KEY, KEY_HOLDER, SEAL, CHANGE_NOT_SET ->
              new AuditLine("MemberChange", outcome).with("operation", change.getChangeCase());
        });
  }
}
