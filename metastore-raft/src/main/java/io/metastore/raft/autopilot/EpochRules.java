package io.metastore.raft.autopilot;

import io.metastore.core.message.Epoch;
import io.metastore.core.message.Seal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which one cluster at a time may write, among those that share an archive (ADR 111).
 * Each step reads the last {@link Epoch}, and creates the next one only if that is absent. So of
 * two clusters that want to go on, one fails and reads again.
 *
 * <pre>
 *   epoch 1   A open      A's first leader
 *   epoch 2   A open      A is about to stop. A restore needs its log up to index 88
 *   epoch 3   A sealed    A has committed a seal at index 90, and archives its log up to there
 *   epoch 4   B open      B has restored that log. A has ended: its disks count as empty
 *   epoch 5   C open      C has restored the archive after a crash. B is fenced: its disks wait
 * </pre>
 *
 * <p>Reads no clock, file or socket itself. A process may end between any two calls that it makes.
 */
record EpochRules(Archive archive, long cluster) {
  /** Epochs and data of an archive. */
  interface Archive {
    String address();

    /** Returns the last epoch; one with the number 0 if there is none. */
    Epoch last() throws IOException;

    /** Creates an epoch. Returns false if another one has its number. */
    boolean create(Epoch next) throws IOException;

    /** Returns what a restore would take; empty if it finds nothing, or a person must choose. */
    Optional<Data> newest() throws IOException;
  }

  /** The leader of the cluster, in one term. */
  interface Leader {
    Seal seal();

    /** Returns an index after which the leader has applied no command. */
    long lastWrite();

    /** Returns false before cluster version 8. */
    boolean canSeal();

    /** Returns true if a recovery has made the leader's cluster from another one. */
    boolean hasReplaced(long other);

    /** Changes the seal, in this term only. After a failure the change may still take effect. */
    void commit(Seal expected, Seal next) throws IOException, InterruptedException;
  }

  /** Failure to seal a cluster that another one has replaced. */
  static final class ReplacedException extends IOException {
    private static final long serialVersionUID = 1L;

    ReplacedException() {
      super("another cluster has replaced this one");
    }
  }

  /** End of a cluster's log in the archive, and the clusters that it descends from. */
  record Data(long cluster, long index, long timeMillis, List<Long> ancestors) {}

  /** Returns true if a cluster must never take writes again. */
  static boolean isReplaced(Epoch last, long cluster) {
    return last.getEndedList().contains(cluster) || last.getFencedList().contains(cluster);
  }

  /** Returns true if a restore needs nothing from the disks of a cluster. */
  static boolean isExpendable(Epoch last, long cluster) {
    return last.getEndedList().contains(cluster)
        || (last.getCluster() == cluster && last.getSealed());
  }

  /** Returns true if some data have every write up to the last orderly stop. */
  static boolean isWhole(Epoch last, @Nullable Data newest) {
    long needed = last.getNeededCluster();
    if (needed == 0 || newest == null) {
      return needed == 0;
    }
    return newest.cluster() == needed
        ? newest.index() >= last.getNeededIndex()
        : newest.ancestors().contains(needed);
  }

  /** Defeats each restore that is under way after a crash. Returns the epoch that it has found. */
  Epoch renew() throws IOException {
    Epoch last;
    do {
      last = archive.last();
    } while (last.getCluster() == cluster
        && !last.getSealed()
        && !archive.create(after(last).build()));
    return last;
  }

  /**
   * Makes a restored cluster the successor. Returns false if its restore is outdated.
   *
   * @param base the last epoch before the restore
   */
  boolean claim(Epoch base, Data restored) throws IOException {
    if (archive.last().getCluster() == cluster) {
      // The answer to an earlier attempt was lost.
      return true;
    }
    Epoch.Builder next = needing(after(base), restored.cluster(), restored.index());
    replace(next, base, base.getCluster());
    replace(next, base, restored.cluster());
    return archive.newest().equals(Optional.of(restored)) && archive.create(next.build());
  }

  /**
   * Lets a cluster that keeps its majority take writes, unless it was replaced. The epoch comes
   * before the end of a seal. Returns the epoch that it has found.
   */
  Epoch open(Leader leader) throws IOException, InterruptedException {
    long written = leader.lastWrite();
    Seal seal = leader.seal();
    Epoch last = lastFor(seal);
    if (isReplaced(last, cluster)) {
      if (leader.canSeal() && !seal.getSealed()) {
        leader.commit(seal, seal.toBuilder().setSealed(true).build());
      }
      return last;
    }
    boolean own = last.getCluster() == cluster;
    long known = seal.getSealed() ? seal.getIndex() : written;
    if (last.getSealed() && last.getNeededCluster() == cluster && last.getNeededIndex() > known) {
      throw new IOException("the archive has a later seal of this cluster than its leader has");
    }
    if (seal.getSealed() || (own ? last.getSealed() : isHeir(leader, last))) {
      last = create(following(leader, last, seal.getIndex()));
    } else if (!own) {
      return last;
    }
    if (leader.canSeal() && (seal.getSealed() || !seal.getArchive().equals(archive.address()))) {
      leader.commit(seal, marked(seal, last).setSealed(false).build());
    }
    return last;
  }

  /** A cluster that a person has made takes the epoch once a restore would bring it back. */
  private boolean isHeir(Leader leader, Epoch last) throws IOException {
    return last.getNumber() == 0
        || leader.hasReplaced(last.getCluster())
        || archive.newest().filter(data -> data.cluster() == cluster).isPresent();
  }

  /**
   * Ends the writes of a cluster whose majority stops. Returns the epoch for {@link #isWhole}.
   *
   * <p>An epoch comes first. So an archive that cannot be written leaves the cluster unsealed, and
   * able to start without it. The seal is a new one even in a sealed cluster. That voids every end
   * of a seal that is under way, and a later one must create an epoch that this step has not seen.
   */
  Epoch seal(Leader leader) throws IOException, InterruptedException {
    Seal seal = leader.seal();
    Epoch last = lastFor(seal);
    if (isReplaced(last, cluster)) {
      throw new ReplacedException();
    }
    if (!isExpendable(last, cluster)) {
      last = create(following(leader, last, leader.lastWrite()));
    }
    if (!leader.canSeal()) {
      return last;
    }
    leader.commit(seal, marked(seal, last).setSealed(true).build());
    return create(following(leader, last, leader.seal().getIndex()).setSealed(true));
  }

  private Epoch lastFor(Seal seal) throws IOException {
    Epoch last = archive.last();
    if (seal.getArchive().equals(archive.address()) && last.getNumber() < seal.getEpoch()) {
      throw new IOException(
          archive.address()
              + " lacks the epochs of this cluster: mount its disk. If it was emptied on purpose, start all instances once without the automatic restore");
    }
    return last;
  }

  private Seal.Builder marked(Seal seal, Epoch seen) {
    return seal.toBuilder().setEpoch(seen.getNumber()).setArchive(archive.address());
  }

  /** Returns the next epoch of a running cluster, whose log a restore needs up to an index. */
  private Epoch.Builder following(Leader leader, Epoch last, long index) {
    Epoch.Builder next = after(last);
    if (last.getCluster() != cluster) {
      needing(next, 0, 0);
      if (leader.hasReplaced(last.getCluster())) {
        replace(next, last, last.getCluster());
      }
    }
    boolean later = next.getNeededCluster() != cluster || index > next.getNeededIndex();
    return index > 0 && later ? needing(next, cluster, index) : next;
  }

  private Epoch.Builder after(Epoch last) {
    return last.toBuilder().setNumber(last.getNumber() + 1).setCluster(cluster).setSealed(false);
  }

  private static Epoch.Builder needing(Epoch.Builder next, long cluster, long index) {
    return next.setNeededCluster(cluster).setNeededIndex(index);
  }

  private static void replace(Epoch.Builder next, Epoch last, long former) {
    if (former != 0 && !isReplaced(next.build(), former)) {
      var _ = isExpendable(last, former) ? next.addEnded(former) : next.addFenced(former);
    }
  }

  private Epoch create(Epoch.Builder next) throws IOException {
    if (next.getSealed()) {
      // What older disks have beyond the archive was lost before this cluster began.
      next.addAllEnded(next.getFencedList()).clearFenced();
    }
    if (!archive.create(next.build())) {
      throw new IOException("another instance has just created epoch " + next.getNumber());
    }
    return next.build();
  }
}
