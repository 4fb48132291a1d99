package io.metastore.raft.peerkey;

import com.google.protobuf.ByteString;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.net.Urls;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.member.PeerKeyTable;
import io.metastore.core.message.KeyHolder;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.PeerKeyChange;
import io.metastore.core.message.PeerKeyRecord;
import io.metastore.core.message.Proposal;
import io.metastore.core.task.Chore;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerKey;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.Secret;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that brings the peer key into use, without ending a connection between running members:
 *
 * <ol>
 *   <li>The leader makes a key, and writes its fingerprint to the log.
 *   <li>Each member fetches the key, stores it, and proves it on its open connections. It then
 *       reports in the log that it has the key.
 *   <li>The leader writes that the key is required, and each member closes its peer port.
 * </ol>
 *
 * <p>Thread-safe; one task takes the steps.
 */
public final class KeyKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(KeyKeeper.class);

  private static final Duration BUSY_PAUSE = Duration.ofMillis(100);

  /** Pause when nothing is due. A change of the members, the leader or the key ends it. */
  private static final Duration REST_PAUSE = Duration.ofSeconds(10);

  /** Time for which a step waits for other members. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private static final Duration CALL_MAX = Duration.ofSeconds(2);

  private final NodeOptions options;
  private final DataDirectory directory;
  private final LocalPeer own;
  private final PublishedViews views;
  private final Consensus consensus;
  private final ClusterLog log;
  private final PeerKey key;
  private final Chore chore = new Chore();
  // These five belong to the task, once it runs.
  private PeerKey.@Nullable Held saved;
  private PeerKeyRecord seen = PeerKeyRecord.getDefaultInstance();
  private long seenNanos = System.nanoTime();
  private boolean warned;
  private boolean warnedOfLoss;

  /** Closes the peer port if the store requires a key. Call it before the port opens. */
  public KeyKeeper(
      NodeOptions options,
      DataDirectory directory,
      LocalPeer own,
      PublishedViews views,
      Consensus consensus,
      ClusterLog log) {
    this.options = options;
    this.directory = directory;
    this.own = own;
    this.views = views;
    this.consensus = consensus;
    this.log = log;
    key = own.key();
    key.onChange(chore::wake);
    PeerKeyRecord stored = views.query(PeerKeyTable::record);
    if (stored.getRequired()) {
      key.require(stored.getFingerprint());
    }
  }

  /**
   * Forks the task, and begins to answer requests for the key.
   *
   * @param readable true if a member without a leader may decide by its store
   */
  public void start(TaskScope scope, PeerLink link, BooleanSupplier readable) {
    own.keys().setIssuer(new KeyIssuer(options.member(), own, views, consensus, readable, scope));
    scope.forkRetrying(
        "peer-key", () -> chore.repeat(0, () -> (step(link) ? BUSY_PAUSE : REST_PAUSE).toNanos()));
  }

  /** Ends the present pause, because the members, the leader or authentication have changed. */
  public void wake() {
    chore.wake();
  }

  /** Returns true if clients need a credential, but the peer port does not demand the key yet. */
  public boolean isDue() {
    KeyTable table = KeyTable.read(views);
    boolean guards = table.guardsClients() || options.member().security().guardsClients();
    return !key.isClosed() && (table.supported() ? guards : table.authenticates());
  }

  /** Reads the store, and obeys it if it requires the key. */
  private KeyTable follow() {
    KeyTable table = KeyTable.read(views);
    if (!table.key().equals(seen)) {
      seen = table.key();
      seenNanos = System.nanoTime();
    }
    if (seen.getRequired()) {
      key.require(seen.getFingerprint());
    }
    return table;
  }

  /** Returns true if further steps are due. */
  private boolean step(PeerLink link) throws IOException, InterruptedException {
    save();
    try {
      Optional<PeerAddress> demander = key.demander();
      if (demander.isPresent()) {
        fetchFromDemander(demander.get());
      }
      KeyTable table = follow();
      if (!table.supported()) {
        warnIfOpen(table);
        return demander.isPresent();
      }
      boolean lacks = table.hasKey() && !key.isRequired() && !hasKeyOf(table);
      if (lacks) {
        fetch(table);
        warnIfLost(table);
      }
      boolean reports = report(table, link);
      return lead(follow()) || reports || lacks || demander.isPresent();
    } catch (ExecutionException | TimeoutException | MetastoreException e) {
      LOG.debug("no progress with the peer key, trying again", e);
      return true;
    }
  }

  private boolean hasKeyOf(KeyTable table) {
    return key.fingerprint().equals(table.key().getFingerprint());
  }

  private boolean hasWaited() {
    return System.nanoTime() - seenNanos > WAIT_MAX.toNanos();
  }

  private void save() throws IOException {
    Optional<PeerKey.Held> held = key.held();
    if (held.isPresent() && !held.get().equals(saved)) {
      PeerKeyFile.save(directory, held.get());
      saved = held.get();
      if (held.get().required()) {
        LogLine.info(LOG)
            .addKeyValue("name", options.member().name())
            .log("the peer port admits only members that prove the cluster's peer key");
      }
    }
  }

  private void fetchFromDemander(PeerAddress member) {
    try {
      own.keys().fetch().fromDemander(own, key, member);
    } catch (IOException e) {
      LOG.debug("no peer key from {}", member, e);
    }
  }

  /** Asks the other members for the key of the store, the leader first. */
  private void fetch(KeyTable table)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!table.key().getRequired()) {
      // With an outdated store, this member might give up a newer key that it has reported.
      await(consensus.readBarrier().await(CALL_MAX));
    }
    KeyTable now = follow();
    long leader = consensus.status().leaderId();
    List<Member> others =
        now.members().stream()
            .filter(member -> member.getID() != own.greeting().member())
            .sorted(Comparator.comparing(member -> member.getID() != leader))
            .toList();
    for (Member member : others) {
      if (key.isRequired() || hasKeyOf(now)) {
        return;
      }
      try {
        PeerKey.Held offered =
            own.keys()
                .fetch()
                .from(
                    own,
                    new PeerAddress(member.getID(), PeerUrls.address(member)),
                    /* checked= */ true);
        if (offered.secret().fingerprint().equals(now.key().getFingerprint())) {
          key.adopt(offered);
        }
      } catch (IOException e) {
        LOG.debug("no peer key from {}", member.getPeerURLsList(), e);
      }
    }
  }

  /** Brings this member's row in the store up to date. Returns false if it was so already. */
  private boolean report(KeyTable table, PeerLink link)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    save();
    boolean proven = saved == null || key.isClosed() || link.prove(CALL_MAX);
    KeyHolder stored = table.holders().get(own.greeting().member());
    if (stored == null) {
      return false;
    }
    KeyHolder.Builder now =
        stored.toBuilder().setGuardsClients(options.member().security().guardsClients());
    if (proven || hasWaited()) {
      now.setFingerprint(saved == null ? ByteString.EMPTY : saved.secret().fingerprint());
    }
    if (now.build().equals(stored)) {
      return !proven;
    }
    if (consensus.status().hasLeader()) {
      propose(MemberCommand.newBuilder().setKeyHolder(now));
    }
    return true;
  }

  /** Takes the step of a leader. Returns false if none is due. */
  private boolean lead(KeyTable table)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    if (!consensus.status().isLeader()) {
      return false;
    }
    if (!log.isLeaderReady() || log.configuration().changing()) {
      return true;
    }
    Set<Long> voters = log.voters().stream().map(Member::getID).collect(Collectors.toSet());
    Set<Long> active =
        table.holders().keySet().stream()
            .filter(id -> log.followers().isActive(id, options.tuning().electionTimeout()))
            .collect(Collectors.toSet());
    var rules =
        new KeyRules(table, key.fingerprint(), isCertified(table), voters, active, hasWaited());
    KeyRules.Step step = rules.next();
    PeerKeyRecord.Builder next = table.key().toBuilder();
    switch (step) {
      case REST, WAIT -> {
        return step == KeyRules.Step.WAIT;
      }
      case MAKE -> {
        key.adopt(new PeerKey.Held(new Secret(Secret.random()), false));
        save();
        next.setFingerprint(key.fingerprint());
      }
      case REQUIRE -> next.setRequired(true);
    }
    propose(
        MemberCommand.newBuilder()
            .setPeerKey(PeerKeyChange.newBuilder().setExpected(table.key()).setNext(next)));
    return true;
  }

  private boolean isCertified(KeyTable table) {
    return own.keys().trustsCertificates()
        && table.members().stream().allMatch(m -> PeerUrls.of(m).stream().anyMatch(Urls::isSecure));
  }

  private void warnIfOpen(KeyTable table) {
    boolean guards = table.authenticates() || options.member().security().guardsClients();
    if (!warned && guards && !table.members().isEmpty() && !own.keys().trustsCertificates()) {
      warned = true;
      LogLine.warn(LOG)
          .addKeyValue("name", options.member().name())
          .log(
              "clients need a credential, but the peer port admits anybody until the upgrade is"
                  + " finalized; run `metastore upgrade finalize`");
    }
  }

  private void warnIfLost(KeyTable table) {
    if (!warnedOfLoss && key.held().isEmpty() && table.isHolder(own.greeting().member())) {
      warnedOfLoss = true;
      LogLine.warn(LOG)
          .addKeyValue("name", options.member().name())
          .log(
              "the file peer-key in the data directory is missing or damaged; if this member"
                  + " stays cut off from the others, stop it and copy that file from one of them");
    }
  }

  private void propose(MemberCommand.Builder command)
      throws InterruptedException, ExecutionException, TimeoutException {
    await(consensus.log().propose(Proposal.newBuilder().setMember(command).build(), CALL_MAX));
  }

  private static void await(CompletableFuture<?> call)
      throws InterruptedException, ExecutionException, TimeoutException {
    var _ = call.get(CALL_MAX.multipliedBy(3).toNanos(), TimeUnit.NANOSECONDS);
  }
}
