package io.metastore.api.hooks;

import io.metastore.api.Metastore;
import java.time.Duration;
import java.util.Set;

/** Running member whose lease time and network a test can change. Thread-safe. */
public interface HookedMember {
  /** Returns the member's store. Closing the store stops the member. */
  Metastore store();

  /** Returns the member's id. */
  long id();

  /** Makes all leases older by a duration, if the member is the leader. */
  void skipLeaseTime(Duration time);

  /** Drops all messages from the members with these ids, and no others. */
  void ignore(Set<Long> members);
}
