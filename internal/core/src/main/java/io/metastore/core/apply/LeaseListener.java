package io.metastore.core.apply;

import io.metastore.core.mvcc.LeaseChange;
import java.util.List;

/** Listener for the changes that commands make to leases. */
@FunctionalInterface
public interface LeaseListener {
  /**
   * Called when leases have changed. Runs on the apply thread, after the effects are published and
   * before the commands are answered. Must not block or throw.
   *
   * @param changes the changes in their order, not empty
   */
  void applied(List<LeaseChange> changes);
}
