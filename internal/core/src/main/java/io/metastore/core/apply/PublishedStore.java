package io.metastore.core.apply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthTable;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.SpillRecovery;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.prefixquota.QuotaLedger;
import io.metastore.core.reply.ExpectedReplies;
import io.metastore.core.version.ClusterVersion;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Newest published view of an engine. It exists before the state machine, so that everything that
 * reads the store, and listens to the state machine, can be created first.
 *
 * <p>Thread-safe. Only the {@link StateMachine} publishes.
 */
public final class PublishedStore implements PublishedViews, AutoCloseable {
  private final OperationCounts operations = new OperationCounts();
  private final ExpectedReplies expectedReplies = new ExpectedReplies();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final DiskReaders diskReaders;
  private volatile PublishedView published;
  // Written before the view that belongs to it. A reader that acquires a view first therefore sees
  // an auth state that is at least as new.
  private volatile AuthState auth;
  private volatile KeyQuotas quotas = KeyQuotas.NONE;
  private volatile boolean distrusted;
  // A version that the cluster is known to have reached. Any thread writes it, to spare a read.
  private volatile ClusterVersion reached = ClusterVersion.OLDEST;

  private PublishedStore(PublishedView published, DiskReaders diskReaders) {
    this.diskReaders = diskReaders;
    this.published = published;
    this.auth = AuthTable.read(published.view());
  }

  /** Publishes the engine's contents. The caller keeps ownership of the engine. */
  public static PublishedStore open(StorageEngine engine) {
    return open(engine, DiskReaders.NONE);
  }

  /** Publishes the contents of an engine whose disk may be slow. The caller owns the threads. */
  public static PublishedStore open(StorageEngine engine, DiskReaders diskReaders) {
    SpillRecovery.recover(engine);
    return new PublishedStore(StoreMeta.publish(engine, diskReaders), diskReaders);
  }

  /**
   * Publishes a damaged engine without writing to it. It may contain a part of a drain, so it is
   * {@linkplain #distrust distrusted}, and must be replaced.
   */
  public static PublishedStore openDamaged(StorageEngine engine, DiskReaders diskReaders) {
    PublishedStore store = new PublishedStore(StoreMeta.publish(engine, diskReaders), diskReaders);
    store.distrust(true);
    return store;
  }

  @Override
  public PublishedView acquire() {
    PublishedView view = published;
    while (!view.retain()) {
      PublishedView newer = published;
      if (newer == view) {
        throw MetastoreException.of(ErrorCode.STOPPED);
      }
      view = newer;
    }
    return view;
  }

  @Override
  public StoreState state() {
    return published.state();
  }

  @Override
  public boolean hasReached(ClusterVersion version) {
    if (version.number() <= reached.number()) {
      return true;
    }
    boolean found = PublishedViews.super.hasReached(version);
    if (found) {
      reached = version;
    }
    return found;
  }

  @Override
  public AuthState auth() {
    return auth;
  }

  @Override
  public KeyQuotas quotas() {
    return quotas;
  }

  /** Reads the quotas of the newest view for the apply thread, and shows them to the others. */
  QuotaLedger readQuotas() {
    QuotaLedger ledger = new QuotaLedger(published.view());
    quotas = ledger;
    return ledger;
  }

  @Override
  public DiskReaders diskReaders() {
    return diskReaders;
  }

  @Override
  public ExpectedReplies expectedReplies() {
    return expectedReplies;
  }

  @Override
  public OperationCounts operations() {
    return operations;
  }

  @Override
  public boolean isDistrusted() {
    return distrusted;
  }

  /** Keeps the store from clients, or stops doing so after its contents were replaced. */
  public void distrust(boolean wrong) {
    distrusted = wrong;
  }

  /** Returns the newest view without holding it: for the apply thread, which alone replaces it. */
  PublishedView newest() {
    return published;
  }

  /** Replaces the published view. Called by the apply thread. */
  void publish(PublishedView view, AuthState newAuth) {
    PublishedView before = published;
    if (newAuth != auth) {
      auth = newAuth;
    }
    published = view;
    before.close();
  }

  /**
   * Gives up the published view. Readers that hold a view may continue. Closing twice is harmless.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      published.close();
    }
  }
}
