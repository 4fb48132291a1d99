package io.metastore.spring.lock;

import io.metastore.api.host.RenewedLease;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Locks by which Spring Integration elects leaders. Only for the starter itself. Stateless. */
public final class LeaderLocks {
  private LeaderLocks() {}

  /** Replaces the last step of the release of those locks, which closes the lock's lease. */
  public static void resignBy(List<Object> beans, Consumer<RenewedLease> step) {
    for (Object bean : beans) {
      if (bean instanceof LockRegistryLeaderInitiator initiator) {
        String role = initiator.getContext().getRole();
        for (Object other : beans) {
          if (role != null && other instanceof MetastoreLockRegistry registry) {
            registry.releaseBy(role, step);
          }
        }
      }
    }
  }
}
