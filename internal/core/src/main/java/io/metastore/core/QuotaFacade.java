package io.metastore.core;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.StorageException;
import io.metastore.core.auth.Permissions;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.QuotaCommand;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.prefixquota.QuotaCommands;
import io.metastore.core.prefixquota.QuotaRows;
import io.metastore.core.version.ClusterVersion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Requests on the quotas by prefix. Thread-safe.
 *
 * @param counts waits for the counts that are due, at most for the given time
 */
record QuotaFacade(
    WritePath writes, ReadPath reads, Function<Duration, CompletableFuture<Boolean>> counts) {
  private static final Duration COUNT_WAIT_MAX = Duration.ofSeconds(2);

  CompletableFuture<QuotaResponse> set(QuotaSetRequest request, Duration timeout) {
    QuotaCommand.Builder command = QuotaCommand.newBuilder().setSet(request);
    return propose(() -> QuotaCommands.check(request), command, timeout)
        .thenCompose(response -> afterCount(response, timeout))
        .thenCompose(response -> reads.runBesideScans(() -> withPresentUse(response)));
  }

  CompletableFuture<QuotaResponse> remove(QuotaRemoveRequest request, Duration timeout) {
    return propose(() -> {}, QuotaCommand.newBuilder().setRemove(request), timeout);
  }

  /** Returns true if the store has ever had a quota; false also if this member cannot tell. */
  boolean exist() {
    try {
      return reads.views().query(QuotaRows::exist);
    } catch (MetastoreException | StorageException stoppedOrDamaged) {
      return false; // the caller's proposal reports the cause
    }
  }

  /** Gives the counts a moment, so that the caller's next write meets the exact use. */
  <R> CompletableFuture<R> afterCount(R response, Duration timeout) {
    Duration share = timeout.dividedBy(3);
    return counts
        .apply(share.compareTo(COUNT_WAIT_MAX) < 0 ? share : COUNT_WAIT_MAX)
        .thenApply(counted -> response);
  }

  private QuotaResponse withPresentUse(QuotaResponse response) {
    ByteString prefix = response.getQuotas(0).getPrefix();
    return local().stream()
        .filter(quota -> quota.getPrefix().equals(prefix))
        .findFirst()
        .map(quota -> response.toBuilder().setQuotas(0, quota).build())
        .orElse(response);
  }

  private CompletableFuture<QuotaResponse> propose(
      Runnable check, QuotaCommand.Builder command, Duration timeout) {
    // The barrier lets this member see an upgrade that was finalized a moment ago.
    return reads
        .awaitIndex(/* serializable= */ false, timeout)
        .thenCompose(
            passed ->
                writes.propose(
                    () -> {
                      requireQuotaVersion();
                      check.run();
                    },
                    Proposal.newBuilder().setQuota(command),
                    timeout,
                    QuotaResponse.Builder.class,
                    response -> response.setHeader(writes.complete(response.getHeader())).build()));
  }

  private void requireQuotaVersion() {
    if (reads.views().query(StoredVersion::of).getNumber() < ClusterVersion.V8.number()) {
      throw MetastoreException.of(
          ErrorCode.NOT_CAPABLE,
          ErrorCode.NOT_CAPABLE.text()
              + ": quotas need cluster version 8; upgrade all members, and run `metastore upgrade"
              + " finalize`");
    }
  }

  CompletableFuture<QuotaResponse> list(Duration timeout) {
    return reads.origins(Permissions::requireUser, timeout, this::visible);
  }

  private QuotaResponse visible(PublishedView view) {
    Permissions may = reads.caller().permissions();
    List<KeyRange> granted =
        Stream.concat(may.readable().stream(), may.writable().stream()).toList();
    return QuotaResponse.newBuilder()
        .setHeader(reads.consensus().status().header(view.state().revision()))
        .addAllQuotas(
            QuotaRows.list(view).stream().filter(quota -> concerns(quota, granted)).toList())
        .build();
  }

  private static boolean concerns(QuotaStatus quota, List<KeyRange> granted) {
    byte[] prefix = quota.getPrefix().toByteArray();
    KeyRange limited = KeyRange.prefix(prefix);
    // Of two ranges that overlap, one contains the beginning of the other.
    return granted.stream()
        .anyMatch(keys -> keys.contains(prefix) || limited.contains(keys.from()));
  }

  /** Returns all quotas as this member knows them. */
  List<QuotaStatus> local() {
    try (PublishedView view = reads.views().acquire()) {
      return QuotaRows.list(view);
    }
  }
}
