package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.quota.Alarms;
import io.metastore.protocol.StatusTexts;

/** Builder of the response to {@code Status}. Stateless. */
final class MemberStatus {
  private MemberStatus() {}

  /** Returns what a member knows about itself, without asking other members. */
  static StatusResponse of(
      ReplicatedStore.Parts parts, ReadPath reads, String storageVersion, boolean lagging) {
    ConsensusStatus status = parts.consensus().status();
    StorageSizes stored = parts.maintenance().sizes().get();
    String version = parts.settings().serverVersion();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(status.header(parts.views().state().revision()))
            .setVersion(version)
            .setDbSize(stored.totalBytes())
            .setDbSizeInUse(stored.inUseBytes())
            .setLeader(status.leaderId())
            // A member without entries is at -1, which clients would read as an unsigned number.
            .setRaftIndex(Math.max(status.committedIndex(), 0))
            .setRaftTerm(status.term())
            .setRaftAppliedIndex(Math.max(status.appliedIndex(), 0))
            .setIsLearner(status.learner())
            .setDbSizeQuota(parts.maintenance().quota().bytes())
            .setStorageVersion(storageVersion)
            .setDowngradeInfo(reads.downgrade());
    if (!status.hasLeader()) {
      response.addErrors(ErrorCode.NO_LEADER.text());
    } else if (lagging) {
      response.addErrors(StatusTexts.LAGGING);
    }
    reads.alarms().forEach(alarm -> response.addErrors(Alarms.text(alarm)));
    return response.build();
  }
}
