package io.metastore.core;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.Proposal;

/**
 * Caller of a request, with access to the permissions that it has at present. Thread-safe.
 *
 * @param identity the caller's identity
 * @param ticket stands for the request in the queues
 * @param views holds users and roles
 */
record Caller(Identity identity, Ticket ticket, PublishedViews views) {
  /** Returns true if the caller's permissions must be checked. Costs one volatile read. */
  boolean isChecked() {
    return identity.client() && views.auth().enabled();
  }

  /**
   * Returns the caller's current permissions. Call this after acquiring the view to be read: the
   * permissions are then at least as new as the view, so that no caller reads data that was written
   * after its permission was revoked.
   */
  Permissions permissions() {
    return Permissions.of(views.auth(), identity);
  }

  Proposal.Builder sign(Proposal.Builder proposal) {
    return identity.sign(proposal, views.auth());
  }
}
