package io.metastore.raft.explorer;

import io.metastore.core.message.MemberListResponse;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.options.ClusterOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Members that crash, and start with their data at another address. Thread-safe. */
record Moves(Stage stage, Cluster cluster, Losses losses) {
  /** Moves a member that the caller has taken. A move that is not allowed now is a crash. */
  void move(Member member, long downMillis) throws IOException, InterruptedException {
    // A founder without a used directory would derive other ids from the new URLs.
    boolean moves =
        hasJoined(member)
            && cluster.founders().stream().allMatch(Moves::hasJoined)
            && losses.move(member);
    member.crash(/* powerLost= */ true);
    if (moves) {
      cluster.network().move(member);
      cluster.all().forEach(other -> tell(other, member));
      stage.trace.event(member.name() + " moves to " + member.url());
      stage.trace.count("moves");
    }
    stage.links.delay(downMillis);
    member.start();
  }

  private static boolean hasJoined(Member member) {
    return member.id() != 0
        && Files.exists(member.options().member().dataDirectory().resolve(Startup.JOINED));
  }

  /** Corrects the options with which a member starts next. */
  private static void tell(Member other, Member moved) {
    other.reconfigure(
        old -> {
          Map<String, List<URI>> urls = new HashMap<>(old.initialCluster());
          urls.replace(moved.name(), List.of(moved.url()));
          return new ClusterOptions(
              urls,
              old.token(),
              old.entry(),
              old.recovery(),
              old.preVote(),
              old.strictReconfiguration(),
              old.learnersMax());
        });
  }

  /** Returns true if the member list has a member at an address that it has left. */
  static boolean isOutdated(MemberListResponse list, Member member) {
    return list.getMembersList().stream()
        .anyMatch(
            listed ->
                listed.getID() == member.id()
                    && !listed.getPeerURLsList().contains(member.url().toString()));
  }
}
