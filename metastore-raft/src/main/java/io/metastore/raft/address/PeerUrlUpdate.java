package io.metastore.raft.address;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that writes this member's advertised peer URLs into the member list, if the member has moved
 * (ADR 29).
 *
 * <p>It acts once after a start, so an operator can update the list ahead of a move. A listed URL
 * that still leads to this member stays: the operator may have set it, and left the options as they
 * were.
 *
 * <p>Two members cannot have one URL in the list, so two that swap addresses would wait for each
 * other. A member whose URL is taken first lists it with its id as a fragment, which has no effect
 * on connections:
 *
 * <pre>
 *   a   http://x:2380   http://y:2380#a   http://y:2380#a   http://y:2380
 *   b   http://y:2380   http://y:2380     http://x:2380     http://x:2380
 * </pre>
 *
 * <p>Belongs to the task of {@link #run}.
 *
 * @param self id of this member
 */
public record PeerUrlUpdate(
    long self, MemberOptions options, ClusterStore cluster, PeerLocator locator) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerUrlUpdate.class);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);
  private static final Duration CALL_MAX = Duration.ofSeconds(5);

  /**
   * Runs until the list is true, or until interrupted.
   *
   * @param ready completes when this member has the present list
   */
  public void run(CompletableFuture<Void> ready) throws InterruptedException {
    Duration pause = PAUSE;
    while (!options.peerSockets().isEmpty()) {
      try {
        ready.get();
        if (settle()) {
          return;
        }
      } catch (IOException | ExecutionException | MetastoreException e) {
        LOG.debug("the peer URLs of this member are not in the list yet, trying again", e);
      }
      TaskScope.pause(pause.toNanos());
      pause = Collections.min(List.of(pause.plus(PAUSE), PAUSE_MAX));
    }
  }

  /** Takes the next step. Returns true if none is left. */
  private boolean settle() throws IOException, ExecutionException, InterruptedException {
    List<Member> members =
        cluster.memberList(MemberListRequest.getDefaultInstance(), CALL_MAX).get().getMembersList();
    List<Member> others = members.stream().filter(member -> member.getID() != self).toList();
    List<URI> listed =
        members.stream()
            .filter(member -> member.getID() == self)
            .flatMap(own -> PeerUrls.of(own).stream())
            .toList();
    List<URI> advertised = options.advertisePeerUrls();
    if (advertised.containsAll(listed)) {
      return true;
    }
    List<URI> wanted = advertised.stream().map(url -> distinctFrom(others, url)).toList();
    if (wanted.equals(listed)) {
      return false;
    }
    List<URI> former =
        listed.stream()
            .filter(
                url -> !advertised.contains(url) && !MemberIds.hex(self).equals(url.getFragment()))
            .filter(url -> Urls.isSecure(url) == Urls.isSecure(advertised.getFirst()))
            .toList();
    // Loopback is the default. It must not replace a URL that other machines may reach.
    if ((areLocal(advertised) && !areLocal(former)) || anyLeadsHere(former, others)) {
      return true;
    }
    if (!anyLeadsHere(advertised, others)) {
      return false;
    }
    MemberUpdateRequest.Builder update = MemberUpdateRequest.newBuilder().setID(self);
    wanted.forEach(url -> update.addPeerURLs(url.toString()));
    var _ = cluster.memberUpdate(update.build(), CALL_MAX).get();
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("name", options.name())
        .addKeyValue("from", listed)
        .addKeyValue("to", wanted)
        .log("this member has new peer URLs, and has updated the member list");
    return wanted.equals(advertised);
  }

  private static boolean areLocal(List<URI> urls) {
    return urls.stream()
        .allMatch(
            url ->
                Urls.isSocketFile(url)
                    || HostPort.in(url).filter(HostPort::isLoopback).isPresent());
  }

  private URI distinctFrom(List<Member> others, URI url) {
    boolean taken = others.stream().anyMatch(other -> PeerUrls.of(other).contains(url));
    return taken ? url.resolve("#" + MemberIds.hex(self)) : url;
  }

  private boolean anyLeadsHere(List<URI> urls, List<Member> others)
      throws IOException, InterruptedException {
    // A member without a name has never started.
    List<PeerAddress> voters =
        others.stream()
            .filter(other -> !other.getIsLearner() && !other.getName().isEmpty())
            .map(voter -> new PeerAddress(voter.getID(), PeerUrls.address(voter)))
            .toList();
    for (URI url : urls) {
      if (locator.leadsHere(PeerUrls.address(url), voters)) {
        return true;
      }
    }
    return false;
  }
}
