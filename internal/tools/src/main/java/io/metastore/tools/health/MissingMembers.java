package io.metastore.tools.health;

import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.Member;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.tools.health.ClusterFindings.Finding;
import java.util.List;

/** Findings about members that do not answer. They claim no more than their observer knows. */
record MissingMembers(ClusterReport cluster, ClientEvidence client) {
  /** Returns the reason why there is no leader. */
  Finding noLeader() {
    List<Entry> voters =
        cluster.getMembersList().stream().filter(each -> !each.getMember().getIsLearner()).toList();
    long reached = voters.stream().filter(each -> each.getAnswers() && !isCutOff(each)).count();
    return new Finding(
        true,
        reached > voters.size() / 2
            ? Diagnosis.noLeader()
            : Diagnosis.noQuorum(observer(), reached, voters.size()));
  }

  private String observer() {
    return cluster.getMembersList().stream()
        .filter(entry -> entry.getMember().getID() == cluster.getReporter())
        .map(ClusterFindings::name)
        .findAny()
        .orElse(client.unconfirmed().isEmpty() ? "" : "this command");
  }

  boolean isCutOff(Entry entry) {
    return client.cutOff().contains(entry.getMember().getID());
  }

  Finding cutOff(Entry entry) {
    return new Finding(
        !entry.getMember().getIsLearner(),
        Diagnosis.cutOffMember(
            ClusterFindings.name(entry), observer(), peerUrls(entry), obstacle(entry)));
  }

  /** Returns the finding about a member that does not answer. */
  Finding silent(Entry entry, boolean hasQuorum) {
    Member member = entry.getMember();
    String name = ClusterFindings.name(entry);
    boolean votes = !member.getIsLearner();
    String failure = client.unconfirmed().get(member.getID());
    if (failure != null) {
      return new Finding(
          votes,
          "%s %s does not answer this command (%s)"
              .formatted(member.getMetastoreReplica() ? "Replica" : "Member", name, failure),
          "It may be down, or only out of reach from here. Check that it runs, and the network to "
              + String.join(", ", member.getClientURLsList())
              + ".");
    }
    // A removal needs a quorum.
    String start = hasQuorum ? "Start it, or remove it." : "Start it.";
    if (member.getMetastoreReplica()) {
      return new Finding(
          false, "Replica " + name + " does not answer", "The cluster does not need it. " + start);
    }
    if (member.getName().isEmpty()) {
      return new Finding(votes, "Member " + name + " was added and has not started", start);
    }
    return new Finding(
        votes, Diagnosis.silentMember(name, peerUrls(entry), obstacle(entry), hasQuorum));
  }

  private static String peerUrls(Entry entry) {
    return String.join(", ", entry.getMember().getPeerURLsList());
  }

  private static Obstacle obstacle(Entry entry) {
    return Obstacle.named(entry.getObstacle());
  }
}
