package io.metastore.core.apply;

import static io.metastore.core.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.Ops;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.Texts;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.KeyCommands;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.prefixquota.QuotaProposals;
import io.metastore.core.prefixquota.QuotaRecounter;
import io.metastore.core.prefixquota.QuotaRows;
import io.metastore.core.value.ProposalPacking;
import io.metastore.core.version.ClusterVersion;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random histories of two members on different engines. The leader applies one command at a time,
 * and its counts and refusals are compared with a recount. The follower applies many commands at
 * once, and must have the same table. Both purge, crash and count at their own times.
 */
final class QuotaModelTest {
  private static final List<String> PREFIXES = List.of("a", "a/", "a/b/", "a/b/1", "b\0", "c/");
  private static final List<String> FOLDERS = List.of("a", "a/", "a/b/", "a/c/", "b\0", "b", "c/");

  @TempDir Path folder;

  private final Random random = Seed.random("QuotaModelTest");
  private final List<Proposal> log = new ArrayList<>();
  private final QuotaOracle oracle = new QuotaOracle();
  // Results of counts that have not reached the log yet.
  private final List<Proposal> corrections = new ArrayList<>();
  private boolean hasQuotaVersion;
  private int compared;
  private int refused;

  @ParameterizedTest
  @CsvSource({"memory, rocksdb", "rocksdb, memory"})
  void countsEqualARecount(String first, String second) throws Exception {
    run(first, second, 800);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"memory, rocksdb", "rocksdb, memory"})
  void longHistoryKeepsTheCountsExact(String first, String second) throws Exception {
    run(first, second, 10_000);
  }

  private void run(String first, String second, int steps) throws Exception {
    try (QuotaReplica leader = new QuotaReplica(first, folder, log);
        QuotaReplica follower = new QuotaReplica(second, folder, log)) {
      for (int step = 0; step < 60; step++) {
        write(leader);
      }
      MemberCommand.Builder raise =
          MemberCommand.newBuilder().setVersion(ClusterVersion.V8.record());
      propose(leader, Proposal.newBuilder().setMember(raise).build());
      hasQuotaVersion = true;
      for (int step = 0; step < steps; step++) {
        step(leader, follower);
        if (random.nextInt(12) == 0) {
          compare(leader, follower);
        }
      }
      countAll(leader);
      assertTrue(quotas(leader).stream().allMatch(QuotaStatus::getComplete));
      compare(leader, follower);
    }
    assertTrue(compared > steps / 4, "only " + compared + " counts were compared");
    assertTrue(refused > 0, "no write was refused");
  }

  private void step(QuotaReplica leader, QuotaReplica follower) throws Exception {
    QuotaReplica any = random.nextBoolean() ? leader : follower;
    switch (random.nextInt(30)) {
      case 0, 1 -> propose(leader, quotaCommand());
      case 2 -> {
        long mark = state(leader).revision() - random.nextInt(25);
        propose(leader, StoreUnderTest.compaction(mark).build());
      }
      case 3, 4 -> count(any).ifPresent(corrections::add);
      case 5, 6 -> {
        if (!corrections.isEmpty()) {
          // Late, in any order, and sometimes twice.
          int at = random.nextInt(corrections.size());
          propose(leader, random.nextBoolean() ? corrections.get(at) : corrections.remove(at));
        }
      }
      case 7 -> countAll(leader);
      case 8, 9 -> any.purge(random.nextInt(1, 20));
      case 10 -> disturb(leader, follower, any);
      default -> write(leader);
    }
  }

  private void disturb(QuotaReplica leader, QuotaReplica follower, QuotaReplica any)
      throws IOException {
    switch (random.nextInt(8)) {
      case 0 -> any.flush();
      case 1 -> any.crash();
      case 2 -> any.restoreForReplay(follower.backup());
      case 3 -> restoreCluster(leader, follower);
      default -> {
        if (follower.failDrain(random.nextInt(3)) && random.nextInt(4) == 0) {
          follower.crash();
        }
        // Nothing else may use an engine with the rest of a failed drain.
        follower.catchUp();
      }
    }
    leader.catchUp();
  }

  /** Restores with the same revision, with a gap, or with a bump that compacts everything. */
  private void restoreCluster(QuotaReplica leader, QuotaReplica follower) throws IOException {
    follower.catchUp();
    BackupFile backup = leader.backup();
    BackupHeader.Builder header = backup.header().toBuilder();
    int kind = random.nextInt(3);
    if (kind == 0) {
      header.setRevision(header.getRevision() + 1000).setCompactedRevision(header.getRevision());
    }
    leader.restore(backup, header.build(), kind == 1);
    follower.restoreCheckpoint(header.build(), kind == 1);
  }

  private Proposal quotaCommand() {
    String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
    return switch (random.nextInt(4)) {
      case 0 -> QuotaProposals.remove(prefix).build();
      case 1 -> QuotaProposals.set(prefix, 0, random.nextInt(1, 12)).build();
      case 2 -> QuotaProposals.set(prefix, 1L << random.nextInt(9, 17), 0).build();
      default -> QuotaProposals.set(prefix, random.nextInt(1, 90_000), random.nextInt(9)).build();
    };
  }

  private static Optional<Proposal> count(QuotaReplica member) throws InterruptedException {
    try (PublishedView view = member.view()) {
      return QuotaRecounter.next(view);
    }
  }

  private void countAll(QuotaReplica leader) throws InterruptedException {
    count(leader).ifPresent(correction -> propose(leader, correction));
  }

  private void write(QuotaReplica leader) {
    long lease = random.nextInt(1, 3);
    Proposal.Builder proposal = Proposal.newBuilder();
    List<RequestOp> operations = new ArrayList<>();
    switch (random.nextInt(12)) {
      case 0 -> proposal.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(60));
      case 1 -> proposal.setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease));
      case 2 -> proposal.setDeleteRange(delete().getRequestDeleteRange());
      case 3, 4, 5, 6 -> {
        operations.addAll(operations());
        proposal.setTxn(txn(operations));
      }
      default -> {
        operations.add(put());
        proposal.setPut(operations.getFirst().getRequestPut());
      }
    }
    List<QuotaStatus> before = quotas(leader);
    Proposal built = proposal.build();
    Reply reply = propose(leader, hasQuotaVersion ? ProposalPacking.pack(built) : built);
    boolean exceeded = reply instanceof Reply.Refused no && no.code() == ErrorCode.QUOTA_EXCEEDED;
    refused += exceeded ? 1 : 0;
    if (before.stream().allMatch(QuotaStatus::getComplete)
        && (exceeded || reply instanceof Reply.Done)) {
      boolean expected = before.stream().anyMatch(quota -> oracle.exceeds(quota, operations));
      assertEquals(expected, exceeded, () -> operations + " with " + before);
    }
    try (PublishedView view = leader.view()) {
      ReplyRoom room = new ReplyRoom(Long.MAX_VALUE);
      oracle.observe(
          view.state().revision(),
          RangeReader.range(view, Texts.everything().build(), room).getKvsList());
    }
    recount(leader);
  }

  /** Returns operations of which no two write the same key, except for deletes. */
  private List<RequestOp> operations() {
    List<RequestOp> operations = new ArrayList<>();
    for (int left = random.nextInt(1, 7); left > 0; left--) {
      RequestOp next = random.nextInt(3) == 0 ? delete() : put();
      if (operations.stream().noneMatch(op -> touches(op, next) || touches(next, op))) {
        operations.add(next);
      }
    }
    return operations;
  }

  private static boolean touches(RequestOp op, RequestOp put) {
    return put.hasRequestPut()
        && (op.hasRequestPut()
            ? op.getRequestPut().getKey().equals(put.getRequestPut().getKey())
            : KeyCommands.covers(op.getRequestDeleteRange(), put.getRequestPut().getKey()));
  }

  /** Returns a transaction that runs these operations, and has others in the branches beside. */
  private TxnRequest.Builder txn(List<RequestOp> operations) {
    int own = random.nextInt(1, operations.size() + 1);
    List<RequestOp> taken = new ArrayList<>(operations.subList(0, own));
    if (own < operations.size()) {
      taken.add(Ops.nested(txn(operations.subList(own, operations.size()))));
    }
    String key = key();
    TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(Ops.isAbsent(key));
    return oracle.exists(key)
        ? txn.addAllSuccess(operations()).addAllFailure(taken)
        : txn.addAllSuccess(taken).addAllFailure(operations());
  }

  private String key() {
    return FOLDERS.get(random.nextInt(FOLDERS.size())) + random.nextInt(6);
  }

  private RequestOp put() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(bytes(key()));
    if (random.nextInt(5) == 0) {
      put.setLease(random.nextInt(1, 3));
    }
    int length = random.nextInt(25) == 0 ? random.nextInt(2000, 20_000) : random.nextInt(40);
    return Ops.put(
        random.nextInt(10) == 0
            ? put.setIgnoreValue(true)
            : put.setValue(bytes("v".repeat(length))));
  }

  private RequestOp delete() {
    return random.nextInt(4) == 0 ? Ops.delete(key(), key()) : Ops.delete(key());
  }

  private Reply propose(QuotaReplica leader, Proposal proposal) {
    log.add(proposal);
    return leader.catchUp().getFirst();
  }

  private void recount(QuotaReplica member) {
    long mark = state(member).compactedRevision();
    for (QuotaStatus quota : quotas(member)) {
      if (quota.getComplete()) {
        assertEquals(oracle.recount(quota, mark), quota, () -> "at entry " + log.size());
        compared++;
      }
    }
  }

  private void compare(QuotaReplica leader, QuotaReplica follower) {
    follower.catchUp();
    assertEquals(state(leader), state(follower));
    try (PublishedView first = leader.view();
        PublishedView second = follower.view()) {
      assertEquals(QuotaRows.records(first.view()), QuotaRows.records(second.view()));
    }
    recount(follower);
  }

  private static StoreState state(QuotaReplica member) {
    try (PublishedView view = member.view()) {
      return view.state();
    }
  }

  private static List<QuotaStatus> quotas(QuotaReplica member) {
    try (PublishedView view = member.view()) {
      return QuotaRows.list(view);
    }
  }
}
