package io.metastore.raft.incarnation;

import io.metastore.core.message.VersionRecord;
import io.metastore.core.message.VersionSupport;
import io.metastore.core.version.ClusterVersion;
import java.net.ProtocolException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Negotiation of the cluster version between two members. Each says what it supports and what its
 * store has. A lower version of a store is no misfit, because that store may be behind.
 * Thread-safe.
 *
 * @param current returns the version of this member's store
 * @param outdated stops this member, because the cluster is ahead of its release
 */
public record PeerVersions(Supplier<VersionRecord> current, Consumer<String> outdated) {

  /** Returns what this member announces. */
  VersionSupport own() {
    return ClusterVersion.support(current.get());
  }

  /**
   * Refuses another member whose version this one does not support.
   *
   * @param voter true if the other member speaks for the cluster, so that this one must stop
   */
  void requireSupported(VersionSupport theirs, boolean voter) throws ProtocolException {
    if (theirs.getCurrent().getNumber() > ClusterVersion.NEWEST.number()) {
      String misfit = ClusterVersion.misfit(theirs.getCurrent()).orElseThrow();
      if (voter) {
        outdated.accept(misfit);
      }
      throw new ProtocolException(misfit);
    }
  }

  /**
   * Refuses another member that does not support the version of this one.
   *
   * @param who the other member, as the subject of a sentence
   */
  void requireSupportedBy(String who, VersionSupport theirs) throws ProtocolException {
    VersionRecord own = current.get();
    if (own.getNumber() > theirs.getMax()) {
      throw new ProtocolException(ClusterVersion.misfit(own, who, theirs).orElseThrow());
    }
  }
}
