package io.metastore.raft;

import io.metastore.core.ReplicatedStore;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.message.MemberEvents;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RevisionGap;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.QuotaFigures;
import io.metastore.protocol.logging.EventLog;
import io.metastore.raft.apply.StoreDamage;
import io.metastore.raft.archive.Archiver;
import io.metastore.raft.autopilot.Autopilot;
import io.metastore.raft.disk.MemberDisks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Report of a member about its own state. Thread-safe; only {@link #quotas} may block. */
public final class OwnReport {
  private final Supplier<MemberReport> node;
  private final Supplier<List<QuotaStatus>> quotas;
  private final Supplier<List<RevisionGap>> gaps;
  private final Executor reading;
  private final @Nullable EventLog events = EventLog.current();
  // Set by the front end, which opens after the node.
  private volatile Supplier<MemberReport> details = MemberReport::getDefaultInstance;
  private volatile @Nullable Supplier<TrafficReport> traffic; // set like details
  private volatile @Nullable Autopilot autopilot; // set before the node starts
  private volatile BooleanSupplier ignoresList = () -> false; // set while the node starts

  OwnReport(
      Supplier<MemberReport> node,
      Supplier<List<QuotaStatus>> quotas,
      Supplier<List<RevisionGap>> gaps,
      Executor reading) {
    this.gaps = gaps;
    this.node = node;
    this.quotas = quotas;
    this.reading = reading;
  }

  /** Returns the report of a node. */
  static OwnReport of(
      ReplicatedStore store,
      MemberDisks disks,
      PublishedStore views,
      StoreDamage damage,
      Replication replication,
      Executor reading) {
    // The report and the metrics are needed most when the store cannot be read.
    BooleanSupplier unreadable = () -> views.isDistrusted() || damage.known().isPresent();
    return new OwnReport(
        () ->
            MemberReport.newBuilder()
                .setStatus(store.status())
                .setMirror(views.state().isMirror())
                .setSealed(views.state().isSealed())
                .setMirrorPartial(views.state().isPartial())
                .setDiskTrouble(disks.trouble().orElse(""))
                .setCorrupt(views.isDistrusted())
                .setDamaged(damage.known().isPresent())
                .setUnchosenSeries(replication.archiver().map(Archiver::unchosenSeries).orElse(""))
                .build(),
        () -> unreadable.getAsBoolean() ? List.of() : store.quotas(),
        () -> unreadable.getAsBoolean() ? List.of() : views.query(RevisionGaps::of).gaps(),
        reading);
  }

  /** Returns a report without content. */
  public static OwnReport empty() {
    return new OwnReport(MemberReport::getDefaultInstance, List::of, List::of, Runnable::run);
  }

  /** Returns the executor for reports that may block. It ends with the member. */
  public Executor executor() {
    return reading;
  }

  /** Sets the source of the fields that only a front end knows. The source may block. */
  public void addDetails(Supplier<MemberReport> source) {
    details = source;
  }

  /** Sets the source of the clients' traffic. The source may block. */
  public void addTraffic(Supplier<TrafficReport> source) {
    traffic = source;
  }

  void addAutopilot(Autopilot source) {
    autopilot = source;
  }

  void addIgnoresList(BooleanSupplier source) {
    ignoresList = source;
  }

  /** Returns the number of voters that a cluster with automatic membership lacks. */
  public int votersMissing() {
    return Optional.ofNullable(autopilot).map(Autopilot::votersMissing).orElse(0);
  }

  /** Returns the quotas of prefixes as this member knows them. Reads the store. */
  public List<QuotaStatus> quotas() {
    return quotas.get();
  }

  /** Returns the jumps of the store's revision, the oldest first. Costs as much as a get. */
  public List<RevisionGap> gaps() {
    return gaps.get();
  }

  /** Makes the report that a question for the status asks for. Needs no leader. */
  public CompletableFuture<MemberReport> answer(PeerRequest question) {
    if (question.getEventsMax() > 0 && events != null) {
      return CompletableFuture.supplyAsync(
          () -> node.get().toBuilder().setEvents(newest(events, question.getEventsMax())).build(),
          reading);
    }
    Supplier<TrafficReport> source = traffic;
    return source == null || !question.getWithTraffic()
        ? make()
        : CompletableFuture.supplyAsync(
            () -> node.get().toBuilder().setTraffic(source.get()).build(), reading);
  }

  private static MemberEvents newest(EventLog events, int count) {
    MemberEvents.Builder list = MemberEvents.newBuilder().setDropped(events.dropped());
    for (EventLog.Event event : events.newest(count)) {
      MemberEvents.Event.Builder one =
          list.addEventsBuilder()
              .setTimeMicros(EpochMicros.of(event.time()))
              .setLevel(event.level().name())
              .setText(event.text());
      event.details().forEach((key, value) -> one.addDetailsBuilder().setKey(key).setValue(value));
    }
    return list.build();
  }

  /** Makes the report. Needs no leader. */
  public CompletableFuture<MemberReport> make() {
    return CompletableFuture.supplyAsync(
        () ->
            details.get().toBuilder()
                .mergeFrom(node.get())
                .setVotersMissing(votersMissing())
                .setFullQuotas(QuotaFigures.nearlyFull(quotas()))
                .setRestoreObstacle(
                    Optional.ofNullable(autopilot).map(Autopilot::restoreObstacle).orElse(""))
                .setIgnoresList(ignoresList.getAsBoolean())
                .build(),
        reading);
  }
}
