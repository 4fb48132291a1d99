package io.metastore.tools.health;

import java.util.Map;
import java.util.Set;

/**
 * What a client knows of a cluster, besides the report of one member.
 *
 * @param serves true if a read has shown that there is a leader, which the client may not reach
 * @param unconfirmed the reasons why the client has no answers, by the ids of members about which
 *     no other member has reported. Such a member may be well
 * @param cutOff ids of the members that answer the client, but not the reporting member
 */
public record ClientEvidence(boolean serves, Map<Long, String> unconfirmed, Set<Long> cutOff) {
  static final ClientEvidence NONE = new ClientEvidence(false, Map.of(), Set.of());

  /** Copies the collections. */
  public ClientEvidence {
    unconfirmed = Map.copyOf(unconfirmed);
    cutOff = Set.copyOf(cutOff);
  }
}
