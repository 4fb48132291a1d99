package io.metastore.raft.backup;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.store.ReadableStore;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.offline.LogReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rescue of the readable data of a stopped member (ADR 39). The damaged store applies its log as
 * far as it can, because those results are exact. Its readable keys are then copied, and the copy
 * applies the rest of the log. Belongs to one thread.
 */
final class Salvage {
  private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

  private final DataDirectory directory;
  private final Function<byte[], String> names;
  private final Consumer<String> report;

  // Index of the last entry that was read.
  private long last;
  private boolean incomplete;
  private boolean doubtReported;

  /** See {@link StoppedMember#salvage}. */
  Salvage(DataDirectory directory, Function<byte[], String> names, Consumer<String> report) {
    this.directory = directory;
    this.names = names;
    this.report = report;
  }

  /** Fills an empty engine. */
  void copy(EngineOptions options, StorageEngine copy) throws IOException, StartException {
    copyReadable(options, copy);
    if (incomplete) {
      StoredDescent.markIncomplete(copy, System.currentTimeMillis() * 1000);
    }
  }

  private void copyReadable(EngineOptions options, StorageEngine copy)
      throws IOException, StartException {
    Path folder = directory.folders().current();
    if (!Files.isDirectory(folder)) {
      throw StartException.damaged(folder + " is missing");
    }
    try (StorageEngine damaged = open(options, folder)) {
      if (!hasState(damaged)) {
        copyWithoutLog(damaged, copy);
        return;
      }
      try (PublishedView view = applyExactly(damaged)) {
        new ReadableStore(view, names, this::missing).copyTo(copy);
      }
    }
    try (StateMachine store = StateMachine.open(copy, LocalProposals.NONE)) {
      last = store.state().appliedIndex();
      boolean brokenEnd = LogReplay.forEachIntact(directory, last, commit -> apply(commit, store));
      if (brokenEnd || directory.logMark().index() > last) {
        missing(
            "any writes after revision "
                + store.state().revision()
                + ", where the readable log ends");
      }
    }
  }

  private static StorageEngine open(EngineOptions options, Path folder) throws StartException {
    try {
      return options.open(folder);
    } catch (StartException refused) {
      if (refused.kind() == StartException.Kind.SETTING) {
        throw refused;
      }
      try {
        return options.provider().openDamaged(new StorageOptions(folder, options.settings()));
      } catch (StorageException e) {
        refused.addSuppressed(e);
        throw refused;
      }
    }
  }

  private static boolean hasState(StorageEngine damaged) {
    try {
      StoreMeta.publish(damaged).close();
      return true;
    } catch (StorageException e) {
      if (e.isNewerFormat()) {
        throw e;
      }
      return false;
    }
  }

  /** Nothing says which entries the store has, and none may be applied twice. */
  private void copyWithoutLog(StorageEngine damaged, StorageEngine copy) throws IOException {
    try (StorageView rows = damaged.view();
        PublishedView view = new PublishedView(ReadableStore.stateOfKeys(rows), rows)) {
      new ReadableStore(view, names, this::missing).copyTo(copy);
      missing(
          "any writes after revision "
              + view.state().revision()
              + ", because the store has lost its position in the log");
    }
  }

  /** Applies committed entries until one is missing or fails. Returns the store before that one. */
  private PublishedView applyExactly(StorageEngine damaged) throws IOException {
    StateMachine store;
    try {
      store = StateMachine.open(damaged, LocalProposals.NONE);
    } catch (StorageException e) {
      LOG.debug("the damaged store applies no entry", e);
      return StoreMeta.publish(damaged);
    }
    try (store) {
      last = store.state().appliedIndex();
      try {
        var _ =
            LogReplay.forEachIntact(
                directory,
                last,
                commit -> {
                  if (commit.index() == last + 1 && commit.index() <= directory.logMark().index()) {
                    apply(commit, store);
                  }
                });
      } catch (StorageException e) {
        LOG.debug("the damaged store applies no further entry", e);
      }
      return store.acquire();
    }
  }

  private void apply(Commit commit, StateMachine store) {
    long revision = store.state().revision();
    if (commit.index() > last + 1) {
      missing(
          "the writes in "
              + (commit.index() - last - 1)
              + " log entries after revision "
              + revision);
    }
    last = commit.index();
    if (commit.entries().isEmpty()) {
      return;
    }
    if (incomplete && !doubtReported) {
      doubtReported = true;
      report.accept(
          "perhaps some results after revision "
              + revision
              + ", because those writes were repeated without the missing data");
    }
    var _ = store.apply(List.of(commit));
  }

  private void missing(String what) {
    incomplete = true;
    report.accept(what);
  }
}
