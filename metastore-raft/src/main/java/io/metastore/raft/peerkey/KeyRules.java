package io.metastore.raft.peerkey;

import com.google.protobuf.ByteString;
import java.util.Set;

/**
 * Decision of a leader about the peer key. These invariants hold:
 *
 * <ol>
 *   <li>A key is required only after a majority of the voters has stored it. So every quorum has a
 *       member that can give the key to the others.
 *   <li>A required key is never replaced, unless the only member has lost it.
 *   <li>While clients need a credential and a majority works, a key is required before long.
 * </ol>
 *
 * @param own fingerprint of the leader's key; empty for none
 * @param certified true if all peer ports demand certificates, and need no key
 * @param voters the voters of a configuration that does not change
 * @param active the members that answer the leader
 * @param waited true if the record has not changed for as long as a leader waits for other members
 */
record KeyRules(
    KeyTable table,
    ByteString own,
    boolean certified,
    Set<Long> voters,
    Set<Long> active,
    boolean waited) {

  enum Step {
    /** Nothing is due until the store changes. */
    REST,
    /** Other members must act first. */
    WAIT,
    /** Make a key, and record it. */
    MAKE,
    /** Record that the key is required. */
    REQUIRE
  }

  Step next() {
    if (!table.hasKey()) {
      return table.supported() && table.guardsClients() && !certified ? Step.MAKE : Step.REST;
    }
    if (!own.equals(table.key().getFingerprint())) {
      // The maker of a provisional key may have failed before anybody else had the key.
      boolean lost = table.key().getRequired() ? table.holders().size() == 1 : waited;
      return lost ? Step.MAKE : Step.WAIT;
    }
    if (table.key().getRequired()) {
      return Step.REST;
    }
    boolean majority = 2 * voters.stream().filter(table::isHolder).count() > voters.size();
    // A member that lacks the key loses its connections, so the running ones get some time.
    boolean all = active.stream().allMatch(table::isHolder);
    return majority && (all || waited) ? Step.REQUIRE : Step.WAIT;
  }
}
