package io.metastore.raft.explorer;

import java.util.Set;
import java.util.TreeSet;

/**
 * Names of the voters of a configuration.
 *
 * @param previous voters before a change that is under way; else empty
 */
record Voters(Set<String> current, Set<String> previous) {
  boolean isQuorum(Set<String> members) {
    return isMajority(current, members) && (previous.isEmpty() || isMajority(previous, members));
  }

  /**
   * Returns true for an only voter that is getting a second one. Ratis elects it without the second
   * vote. That is safe, because no majority before, during or after the change can do without it.
   */
  boolean isInEveryQuorum(String member) {
    return previous.equals(Set.of(member)) && current.size() == 2 && current.contains(member);
  }

  private static boolean isMajority(Set<String> voters, Set<String> members) {
    return 2 * voters.stream().filter(members::contains).count() > voters.size();
  }

  @Override
  public String toString() {
    return new TreeSet<>(current) + (previous.isEmpty() ? "" : " after " + new TreeSet<>(previous));
  }
}
