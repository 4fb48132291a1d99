package io.metastore.protocol;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Cause of an outage with its remedy. {@code metastore status}, the console and the log all take
 * their texts from here (ADR 100).
 *
 * @param cause one sentence without a full stop
 * @param remedy whole sentences; may be empty
 */
public record Diagnosis(String cause, String remedy) {
  /** Remedy for a disk that lacks space. */
  public static final String MAKE_ROOM =
      "Free or add space, or delete keys and compact the history (metastore compact,"
          + " --auto-compaction-retention).";

  /** Ending of the purpose of a trusted CA, as in {@code peers-ca}. */
  public static final String OF_AUTHORITY = "-ca";

  private static final String REGAIN_QUORUM =
      "Start the missing members, or repair the network to them. If they run, they may have a"
          + " quorum without this one. If their disks are lost, see \"The quorum is lost\" in"
          + " recovery.md.";

  /** Returns the cause and the remedy in one line. */
  public String text() {
    return remedy.isEmpty() ? cause : cause + ". " + remedy;
  }

  /** Returns the diagnosis of an observer that reaches no majority of the voters. */
  public static Diagnosis noQuorum(String observer, long answering, long voters) {
    return new Diagnosis(
        "The cluster has no quorum: %d of %d voters answer".formatted(answering, voters)
            + (observer.isEmpty() ? "" : ", as " + observer + " sees it"),
        "Reads and writes fail. " + REGAIN_QUORUM);
  }

  /** Returns the diagnosis of a member without a leader, for a caller who cannot ask it more. */
  public static Diagnosis noQuorumOrElection(String observer) {
    return new Diagnosis(
        "The cluster has no quorum or is in an election, as " + observer + " sees it",
        "Reads and writes fail. The member's log names those that do not answer. " + REGAIN_QUORUM);
  }

  /** Returns the diagnosis of a cluster whose majority answers, but has no leader. */
  public static Diagnosis noLeader() {
    return new Diagnosis(
        "The cluster has no leader",
        "An election takes a few seconds. If this lasts, check the members' network and disks.");
  }

  /**
   * Returns the diagnosis of a member that another member does not reach.
   *
   * @param hasQuorum true if the others could give the member its data back
   */
  public static Diagnosis silentMember(
      String name, String peerUrls, Obstacle obstacle, boolean hasQuorum) {
    String cause = "Member " + name + " does not answer" + detail(obstacle);
    if (obstacle.isOfTls() || obstacle == Obstacle.MISFIT) {
      return new Diagnosis(cause, betweenMembers(obstacle, peerUrls));
    }
    return new Diagnosis(
        cause,
        "Start it, or check the network to "
            + peerUrls
            + (obstacle == Obstacle.SILENCE ? ". If it hangs, restart it." : ".")
            + (hasQuorum
                ? " If its disk is lost, start it with an empty data directory: see \"Replace a"
                    + " member\" in recovery.md."
                : ""));
  }

  /** Returns the diagnosis of a member that answers a client, but not another member. */
  public static Diagnosis cutOffMember(
      String name, String observer, String peerUrls, Obstacle obstacle) {
    return new Diagnosis(
        "Member " + name + " runs, but is cut off from " + observer + detail(obstacle),
        betweenMembers(obstacle, peerUrls));
  }

  private static String detail(Obstacle obstacle) {
    return obstacle == Obstacle.SILENCE ? "" : " (" + obstacle.text() + ")";
  }

  private static String betweenMembers(Obstacle obstacle, String peerUrls) {
    return switch (obstacle) {
      case SILENCE, CLOSED_PORT, UNKNOWN_HOST ->
          "Check the network to " + peerUrls + ". The members rejoin by themselves.";
      case EXPIRED -> "Replace its --peer-cert-file. The member reads it without a restart.";
      case UNTRUSTED, CALLER_REFUSED ->
          "Each member needs a valid --peer-cert-file from a CA in the --peer-trusted-ca-file of"
              + " all others. The members read these files without a restart.";
      case UNFIT -> "The other members' logs name the flaw. Replace its --peer-cert-file.";
      case NO_TLS -> "Start it with the same settings for TLS between members as the others.";
      case MISFIT ->
          "The other members' logs name the difference. Check what runs at " + peerUrls + ".";
    };
  }

  /** Returns the remedy for a command that has no connection to a server. */
  public static String forCommand(Obstacle obstacle) {
    return switch (obstacle) {
      case SILENCE, UNKNOWN_HOST, MISFIT ->
          "Check that the server runs, its address, and the network to it.";
      case CLOSED_PORT -> "Start the server, or check the address and the firewall.";
      case EXPIRED -> "Replace the server's --cert-file. The server reads it without a restart.";
      case UNTRUSTED -> "Give --cacert the certificate of the CA that has issued the server's.";
      case UNFIT -> "Use an address that the certificate names, or replace its --cert-file.";
      case CALLER_REFUSED ->
          "Give --cert and --key a valid certificate from a CA in the server's --trusted-ca-file.";
      case NO_TLS -> "Use http://, without --cacert and --cert.";
    };
  }

  /** Returns the diagnosis of a member whose disk has raised the alarm NOSPACE. */
  public static Diagnosis fullDisk() {
    return new Diagnosis(
        "the disk is nearly full, NOSPACE refuses puts",
        MAKE_ROOM + " The alarm then ends by itself.");
  }

  /**
   * Returns the diagnosis of a certificate or a trusted CA that expires soon, or has expired.
   *
   * @param purpose as above, with {@link #OF_AUTHORITY} for a CA
   */
  public static Diagnosis expiry(String owner, String purpose, String file, Duration left) {
    String when = left.toDays() < 2 ? "under two" : String.valueOf(left.toDays());
    String state = left.isNegative() ? "has expired" : "expires in " + when + " days";
    if (purpose.endsWith(OF_AUTHORITY)) {
      return new Diagnosis(
          "A CA that %s trusts for %s %s"
              .formatted(owner, purpose.replace(OF_AUTHORITY, ""), state),
          "Certificates from an expired CA are refused. Add a new CA to "
              + file
              + " on all members, and give it to the clients. Then renew the certificates, and"
              + " remove the old CA.");
    }
    return new Diagnosis(
        "The certificate of %s for %s %s".formatted(owner, purpose, state),
        "Replace " + file + ". It is read without a restart.");
  }

  /** Returns the diagnosis of members that run several releases, given by the members' names. */
  public static Diagnosis mixedReleases(Map<String, String> releases) {
    Map<String, List<String>> names =
        releases.keySet().stream()
            .sorted()
            .collect(
                Collectors.groupingBy(
                    name -> releases.getOrDefault(name, ""), TreeMap::new, Collectors.toList()));
    return new Diagnosis(
        names.entrySet().stream()
            .map(each -> each.getKey() + " on " + String.join(", ", each.getValue()))
            .collect(Collectors.joining("; ", "The members have different versions: ", "")),
        "That is normal during an upgrade. Finish it or roll it back, one member at a time.");
  }

  /** Returns the diagnosis of a migration's target that cannot be read yet. */
  public static Diagnosis partialMirror() {
    return new Diagnosis(
        "A migration has not completed its copy into this cluster, so it refuses reads and writes",
        "Use the old cluster meanwhile. If metastore migrate has stopped, run it again.");
  }

  /** Returns the diagnosis of a cluster of one whose settings list further members. */
  public static Diagnosis ignoredList(String name) {
    return new Diagnosis(
        "Member %s has always been alone, and ignores the other members in its list"
            .formatted(name),
        "It shares no data with them. To keep its data, add the others with metastore member add,"
            + " and start them with empty data directories. If no server has data that you need,"
            + " stop them all, move their data directories away, and start them again.");
  }
}
