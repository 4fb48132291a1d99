package io.metastore.tools.migrate;

import io.metastore.client.RemoteCluster;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.Event;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.MirrorPiece;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Copy of the source's leases. A watch does not show them, so the lists of both clusters are
 * compared from time to time, and the source is asked for each unknown lease of a new key.
 *
 * <p>Belongs to one thread.
 */
public final class LeaseCopy {
  /** Number of leases in one command. */
  private static final int PIECE_MAX = 10_000;

  private final RemoteCluster source;
  private final Mirror mirror;
  private Set<Long> known = new TreeSet<>();

  /** Creates a copy of the leases of a source. */
  public LeaseCopy(RemoteCluster source, Mirror mirror) {
    this.source = source;
    this.mirror = mirror;
  }

  /**
   * Returns the leases that events name and the mirror may lack. A lease that the source does not
   * have any more is left out: an event to come deletes its keys.
   */
  List<BackupLease> unknown(List<Event> events) throws IOException, InterruptedException {
    Set<Long> asked = new TreeSet<>();
    for (Event event : events) {
      long lease = event.getKv().getLease();
      if (lease != 0 && !known.contains(lease)) {
        asked.add(lease);
      }
    }
    List<BackupLease> found = describe(asked, 0);
    found.forEach(lease -> known.add(lease.getId()));
    return found;
  }

  /** Makes the mirror's list of leases equal to that of the source. */
  void update() throws IOException, InterruptedException {
    // The mirror first. A lease that is only there has then really ended.
    Set<Long> mirrored = ids(mirror.cluster());
    Set<Long> present = ids(source);
    Set<Long> granted = new TreeSet<>(present);
    granted.removeAll(mirrored);
    send(describe(granted, 0));
    List<Long> ended = new ArrayList<>(mirrored);
    ended.removeAll(present);
    for (int from = 0; from < ended.size(); from += PIECE_MAX) {
      mirror.add(
          piece().addAllEndedLeases(ended.subList(from, Math.min(ended.size(), from + PIECE_MAX))));
    }
    known = present;
  }

  /**
   * Gives the mirror's leases the time that they have left at the source, which ends none any more.
   *
   * @param shortest time that each lease gets at least
   */
  void finish(Duration shortest) throws IOException, InterruptedException {
    update();
    send(describe(known, shortest.toSeconds()));
  }

  /** Returns a new set with the ids of the leases that only one of the clusters has. */
  public Set<Long> differences() throws IOException, InterruptedException {
    Set<Long> different = ids(mirror.cluster());
    for (long id : ids(source)) {
      if (!different.remove(id)) {
        different.add(id);
      }
    }
    return different;
  }

  private void send(List<BackupLease> leases) throws IOException, InterruptedException {
    for (int from = 0; from < leases.size(); from += PIECE_MAX) {
      mirror.add(
          piece().addAllLeases(leases.subList(from, Math.min(leases.size(), from + PIECE_MAX))));
    }
  }

  private MirrorPiece.Builder piece() {
    return MirrorPiece.newBuilder()
        .setRevision(mirror.revision())
        .setCompactedRevision(mirror.compactedRevision());
  }

  private static Set<Long> ids(RemoteCluster cluster) throws IOException, InterruptedException {
    Set<Long> ids = new TreeSet<>();
    cluster.call(Call.LEASES, LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .map(LeaseStatus::getID)
        .forEach(ids::add);
    return ids;
  }

  /**
   * Asks the source for leases.
   *
   * @param shortestSeconds shortest time left to report; 0 to report no time left
   */
  private List<BackupLease> describe(Collection<Long> ids, long shortestSeconds)
      throws IOException, InterruptedException {
    List<BackupLease> leases = new ArrayList<>();
    for (LeaseTimeToLiveResponse lease :
        source.callAll(
            Call.LEASE_TTL,
            ids.stream()
                .map(id -> LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                .toList())) {
      if (lease.getGrantedTTL() > 0) {
        leases.add(
            BackupLease.newBuilder()
                .setId(lease.getID())
                .setTtlSeconds(lease.getGrantedTTL())
                .setRemainingSeconds(
                    shortestSeconds == 0 ? 0 : Math.max(shortestSeconds, lease.getTTL()))
                .build());
      }
    }
    return leases;
  }
}
