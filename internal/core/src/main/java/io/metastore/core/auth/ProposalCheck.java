package io.metastore.core.auth;

import io.metastore.api.ClusterOperation;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.Proposal;
import org.jspecify.annotations.Nullable;

/** Mapping from each command to the permission that it needs. */
public final class ProposalCheck {
  private ProposalCheck() {}

  /** Checks a command without the keys of its leases, which only the store has. */
  public static void checkWithoutLeases(Permissions permissions, Proposal proposal) {
    check(permissions, proposal, null);
  }

  /**
   * Checks that the caller may run a command.
   *
   * @param view has the keys of the leases; null to leave them out
   * @throws io.metastore.api.error.MetastoreException if a permission is missing
   */
  public static void check(Permissions permissions, Proposal proposal, @Nullable StorageView view) {
    switch (proposal.getRequestCase()) {
      case PUT -> permissions.check(proposal.getPut(), view);
      case DELETE_RANGE -> permissions.check(proposal.getDeleteRange());
      case TXN -> permissions.check(proposal.getTxn(), view);
      case COMPACTION -> permissions.requireOperation(ClusterOperation.COMPACT);
      case LEASE_GRANT -> permissions.requireUser();
      case LEASE_REVOKE -> permissions.checkLeaseWrite(proposal.getLeaseRevoke().getID(), view);
      case ALARM -> {
        if (proposal.getAlarm().getAction() == AlarmAction.GET) {
          permissions.requireUser();
        } else {
          permissions.requireAdmin();
        }
      }
      case AUTH -> {
        // A client that requests a token has none yet; its password was checked.
        if (proposal.getAuth().getChangeCase() != AuthCommand.ChangeCase.ISSUE_TOKEN) {
          permissions.requireAdmin();
        }
      }
      // LogCommand refuses it as unknown.
      case REQUEST_NOT_SET -> {}
      // Also each new command, so that none is open to everyone by mistake.
      default -> permissions.requireAdmin();
    }
  }
}
