package io.metastore.app.cluster;

import io.grpc.StatusRuntimeException;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Changes of a cluster's membership while it runs. A change may be answered late or not at all, so
 * it is repeated until the member list contains it. Not thread-safe.
 */
final class Membership {
  private final ProcessCluster cluster;

  Membership(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  /** Adds a member through another one and starts it. Returns when it has a vote and serves. */
  void add(String through, String name) throws Exception {
    begin(through, name);
    await(
        "promote " + name,
        through,
        name,
        member -> member.isPresent() && !member.get().getIsLearner(),
        member ->
            cluster
                .client(through)
                .members()
                .memberPromote(
                    MemberPromoteRequest.newBuilder().setID(member.orElseThrow().getID()).build()));
    cluster.await(name + " serves", () -> cluster.client(name).serves());
  }

  /** Adds a member if it is not there, and starts it without waiting for it. */
  void begin(String through, String name) throws Exception {
    String url = cluster.peerUrl(name);
    await("add " + name, through, name, Optional::isPresent, member -> request(through, url));
    List<String> all = new ArrayList<>();
    for (Member member : Await.answer("the members", () -> members(through).orElseThrow())) {
      all.add(nameOf(member));
    }
    cluster.join(name, all);
  }

  private void request(String through, String url) {
    var _ =
        cluster
            .client(through)
            .members()
            .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true).build());
  }

  /** Removes a member through any member, even through itself. It need not run. */
  void remove(String through, String name) throws Exception {
    await(
        "remove " + name,
        through,
        name,
        Optional::isEmpty,
        member ->
            cluster
                .client(through)
                .members()
                .memberRemove(
                    MemberRemoveRequest.newBuilder().setID(member.orElseThrow().getID()).build()));
  }

  /** Deletes the data of a member that does not run. */
  void loseData(String name) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.data(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        // The directory may be a mount point, which cannot be deleted.
        if (!file.equals(cluster.data(name))) {
          Files.delete(file);
        }
      }
    }
  }

  private interface Wanted {
    boolean holds(Optional<Member> member);
  }

  private interface Change {
    void askFor(Optional<Member> member);
  }

  private void await(String what, String through, String name, Wanted wanted, Change change)
      throws Exception {
    cluster.await(
        what,
        () -> {
          Optional<List<Member>> known = members(through);
          if (known.isEmpty()) {
            return false;
          }
          Optional<Member> member =
              known.get().stream().filter(m -> nameOf(m).equals(name)).findFirst();
          if (wanted.holds(member)) {
            return true;
          }
          try {
            change.askFor(member);
          } catch (StatusRuntimeException e) {
            // The change was refused for now, or was executed without a response. The member list
            // has the result.
          }
          return false;
        });
  }

  /** Compares the address, because an added member has no name before its first start. */
  private String nameOf(Member member) {
    String host = URI.create(member.getPeerURLs(0)).getHost();
    return host.substring(0, host.indexOf('.'));
  }

  private Optional<List<Member>> members(String through) {
    try {
      return Optional.of(
          cluster
              .client(through)
              .members()
              .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
              .getMembersList());
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }
}
