package io.metastore.core.apply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.auth.AuthLedger;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthTable;
import io.metastore.core.auth.ForeignKeys;
import io.metastore.core.auth.TokenChange;
import io.metastore.core.consensus.Reply;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.LeaseChange;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RecordCache;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.RevisionJump;
import io.metastore.core.mvcc.SpillLimit;
import io.metastore.core.mvcc.SpillRecovery;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.origin.OriginWriter;
import io.metastore.core.prefixquota.QuotaLedger;
import io.metastore.core.reply.ExpectedReplies;
import io.metastore.core.task.Burst;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Replicated state machine. It has one writer, commits one engine batch for each drain of the
 * commit stream, and publishes one view after it.
 *
 * <p>{@link #apply} belongs to one thread. The methods of {@link PublishedViews} are thread-safe.
 */
public final class StateMachine implements PublishedViews, AutoCloseable {
  private final StorageEngine engine;
  private final PublishedStore store;
  private final LocalProposals local;
  private final ApplyListeners listeners;
  private final SpillLimit limit;
  private final long lastRevision;
  // Used by the apply thread only; filled anew for each drain.
  private final WriteBatch batch = new WriteBatch();
  private final RecordCache cache;
  private final ForeignKeys foreignKeys = new ForeignKeys();
  private final ReplyRoom replyRoom;
  private final ChangeDigests digests;
  // Used by the apply thread only.
  private AppliedEntries applied;
  private OriginWriter origins;
  private QuotaLedger quotas;
  private boolean awaitsJump;
  private boolean draining;
  private boolean membersChanged;

  private StateMachine(
      StorageEngine engine,
      PublishedStore store,
      LocalProposals local,
      ApplyListeners listeners,
      SpillLimit limit,
      long lastRevision,
      MemoryBudget memory) {
    this.engine = engine;
    this.store = store;
    this.local = local;
    this.listeners = listeners;
    this.limit = limit;
    this.lastRevision = lastRevision;
    this.cache = RecordCache.ofSize(memory.bytes(MemoryShare.RECORD_CACHE));
    this.replyRoom = new ReplyRoom(memory.bytes(MemoryShare.REPLY));
    this.applied = AppliedEntries.read(store.newest().view());
    this.origins = OriginWriter.after(store.newest());
    this.quotas = store.readQuotas();
    this.awaitsJump = RevisionJump.isAwaited(store.newest().view());
    this.digests = new ChangeDigests(store.state().appliedIndex());
  }

  /**
   * Creates the state machine that continues from a store.
   *
   * @param engine the store's engine; the caller keeps ownership
   * @param store closed with the state machine
   */
  public static StateMachine of(
      StorageEngine engine,
      PublishedStore store,
      LocalProposals local,
      ApplyListeners listeners,
      MemoryBudget memory) {
    return new StateMachine(
        engine, store, local, listeners, SpillLimit.DEFAULT, Long.MAX_VALUE, memory);
  }

  /**
   * Opens a state machine without listeners that continues from the engine's contents. The caller
   * keeps ownership of the engine.
   */
  public static StateMachine open(StorageEngine engine, LocalProposals local) {
    return open(engine, local, SpillLimit.DEFAULT);
  }

  /** Opens a state machine with another limit for the memory of a drain. */
  static StateMachine open(StorageEngine engine, LocalProposals local, SpillLimit limit) {
    return new StateMachine(
        engine,
        PublishedStore.open(engine),
        local,
        ApplyListeners.NONE,
        limit,
        Long.MAX_VALUE,
        MemoryBudget.ofHeap());
  }

  /**
   * Opens a state machine that restores a store as it was at a revision. It ignores every proposal
   * that comes after the one that made the revision, also within an entry.
   */
  public static StateMachine openUpTo(StorageEngine engine, long revision) {
    return new StateMachine(
        engine,
        PublishedStore.open(engine),
        LocalProposals.NONE,
        ApplyListeners.NONE,
        SpillLimit.DEFAULT,
        revision,
        MemoryBudget.ofHeap());
  }

  @Override
  public PublishedView acquire() {
    return store.acquire();
  }

  @Override
  public StoreState state() {
    return store.state();
  }

  @Override
  public AuthState auth() {
    return store.auth();
  }

  @Override
  public KeyQuotas quotas() {
    return store.quotas();
  }

  @Override
  public ExpectedReplies expectedReplies() {
    return store.expectedReplies();
  }

  @Override
  public OperationCounts operations() {
    return store.operations();
  }

  /** Returns the digests of what this member writes, for the comparison with others. */
  public ChangeDigests digests() {
    return digests;
  }

  @Override
  public boolean isDistrusted() {
    return store.isDistrusted();
  }

  /**
   * Applies commits: writes them to the engine in one batch, publishes the result, and answers the
   * proposals of this member.
   *
   * @param commits in log order, all after the last applied one; not empty
   * @return the number of proposals in them
   * @throws io.metastore.api.storage.StorageException if the engine fails. The node must then stop;
   *     it receives the commits again after its restart
   */
  public int apply(List<Commit> commits) {
    if (draining) {
      // The last drain failed. Its leftovers must not be committed with this one.
      SpillRecovery.recover(engine);
      batch.clear();
      cache.clear();
      foreignKeys.clear();
      applied = AppliedEntries.read(store.newest().view());
      origins = OriginWriter.after(store.newest());
      quotas = store.readQuotas();
      awaitsJump = RevisionJump.isAwaited(store.newest().view());
      digests.restart(store.state().appliedIndex());
    }
    draining = true;
    MvccWriter writer =
        MvccWriter.begin(
            store.newest(), batch, cache, engine, limit, replyRoom, store.operations());
    writer.countInto(quotas);
    writer.view().digestInto(digests);
    writer.view().prefetchWith(store.diskReaders());
    try {
      int proposals = drain(commits, writer);
      draining = false;
      return proposals;
    } finally {
      writer.release();
    }
  }

  private int drain(List<Commit> commits, MvccWriter writer) {
    AuthLedger ledger = new AuthLedger(store.auth(), writer, foreignKeys);
    List<LocalReplies> answers = new ArrayList<>(commits.size());
    long lastIndex = store.state().appliedIndex();
    int proposalCount = 0;
    DrainPrefetch prefetch = new DrainPrefetch(commits, local, writer);
    for (Commit commit : commits) {
      if (commit.index() <= lastIndex) {
        throw new IllegalStateException(
            "commit " + commit.index() + " comes after " + lastIndex + " was applied");
      }
      lastIndex = commit.index();
      digests.begin(lastIndex, writer.revision());
      if (awaitsJump && !commit.entries().isEmpty()) {
        awaitsJump = false;
        RevisionJump.apply(writer, commit.timeMicros());
        origins = OriginWriter.after(writer);
      }
      origins.begin(commit.timeMicros(), writer);
      for (ByteBuffer entry : commit.entries()) {
        prefetch.nextEntry();
        proposalCount += execute(commit, entry, writer, ledger, prefetch, answers);
      }
    }
    origins.flush(writer.view());
    quotas.flush(writer.view());
    StoreState after = writer.finish(lastIndex, commits.getLast().term());
    if (!ledger.tokenChanges().isEmpty()) {
      listeners.tokens().accept(ledger.tokenChanges());
    }
    engine.commit(batch);
    batch.clear();
    store.publish(store.newest().next(after, engine.view()), ledger.state());
    for (PublicationListener listener : listeners.publications()) {
      listener.published(store.newest(), writer.changes());
    }
    if (!writer.leases().changes().isEmpty()) {
      listeners.leases().accept(writer.leases().changes());
    }
    if (membersChanged) {
      membersChanged = false;
      listeners.members().run();
    }
    Burst.run(() -> answers.forEach(answer -> local.replied(answer.entry(), answer.replies())));
    return proposalCount;
  }

  /**
   * Continues from the engine's present contents, which a newer snapshot has replaced. Runs on the
   * apply thread.
   */
  public void reload() {
    SpillRecovery.recover(engine);
    PublishedView newest = StoreMeta.publish(engine, store.diskReaders());
    // First, or the new tables would count as unchanged for a moment.
    digests.restart(newest.state().appliedIndex());
    AuthState auth = AuthTable.read(newest.view());
    if (mayHaveRevokedTokens(store.auth(), auth)) {
      listeners.tokens().accept(List.of(new TokenChange.AllDropped()));
    }
    store.publish(newest, auth);
    listeners.leases().accept(List.of(new LeaseChange.TimesReplaced()));
    cache.clear();
    foreignKeys.clear();
    applied = AppliedEntries.read(newest.view());
    origins = OriginWriter.after(newest);
    quotas = store.readQuotas();
    awaitsJump = RevisionJump.isAwaited(newest.view());

    for (PublicationListener listener : listeners.publications()) {
      listener.published(newest, List.of());
    }
    listeners.members().run();
  }

  /**
   * Returns true unless the entries between two states have revoked no token. Each revocation
   * raises the auth revision. The users alone would not show one that was deleted and added again,
   * and the revision alone would not show a store that was wrong.
   */
  private static boolean mayHaveRevokedTokens(AuthState before, AuthState after) {
    return before.revision() != after.revision()
        || before.enabled() != after.enabled()
        || !before.users().equals(after.users());
  }

  /**
   * Commits a batch of maintenance, which changes nothing that a reader could see. Runs on the
   * apply thread.
   *
   * @throws io.metastore.api.storage.StorageException if the engine fails; the node must then stop
   */
  public void applyMaintenance(WriteBatch maintenance) {
    engine.commit(maintenance);
    // A new view is published, because the old one would keep the removed data on disk until the
    // next write.
    store.publish(store.newest().next(store.state(), engine.view()), store.auth());
  }

  private int execute(
      Commit commit,
      ByteBuffer entry,
      MvccWriter writer,
      AuthLedger ledger,
      DrainPrefetch prefetch,
      List<LocalReplies> answers) {
    EntryCodec.Header header = EntryCodec.header(entry);
    if (!applied.add(header, commit.index(), writer.view())) {
      return 0;
    }
    Optional<List<Proposal>> own = local.find(header);
    List<Proposal> proposals = own.orElseGet(() -> EntryCodec.proposals(entry));
    writer.setReplyExpected(own.isPresent());
    List<Reply> replies = new ArrayList<>(proposals.size());
    for (Proposal proposal : proposals) {
      if (writer.revision() >= lastRevision) {
        break;
      }
      prefetch.fetch();
      membersChanged |= proposal.hasMember();
      RangeCollector collector = own.isPresent() ? expectedReplies().find(proposal) : null;
      long before = writer.revision();
      replies.add(
          isOfItsTerm(commit, proposal)
              ? LogCommand.execute(commit.index(), proposal, writer, ledger, collector)
              : new Reply.Refused(ErrorCode.NOT_LEADER));
      origins.executed(proposal, before, writer);
    }
    if (own.isPresent()) {
      answers.add(new LocalReplies(header, replies));
    }
    return proposals.size();
  }

  /**
   * Returns false if the proposal depends on a decision of a leader that was deposed before the
   * proposal reached the log.
   */
  private static boolean isOfItsTerm(Commit commit, Proposal proposal) {
    return proposal.getOnlyInTerm() == 0 || proposal.getOnlyInTerm() == commit.term();
  }

  /**
   * Gives up the published view. Readers that hold a view may continue. Closing twice is harmless.
   */
  @Override
  public void close() {
    store.close();
  }

  private record LocalReplies(EntryCodec.Header entry, List<Reply> replies) {}
}
