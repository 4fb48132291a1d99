package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.DowngradeRequest;
import io.metastore.core.message.DowngradeResponse;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Façade for downgrades, which checks their target: the minor version before the cluster's own
 * (behaviour 90 of the contract; etcd {@code server/etcdserver/v3_server.go}, Downgrade).
 *
 * @param serverVersion version of etcd's API, with three parts
 */
record DowngradeFacade(WritePath writes, ReadPath reads, String serverVersion) {
  /** Version with two or three parts. Only a third one may have a suffix, as in etcd. */
  private static final Pattern VERSION =
      Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(\\.\\d{1,9}([-+][-+.0-9A-Za-z]*)?)?");

  CompletableFuture<DowngradeResponse> request(DowngradeRequest request, Duration timeout) {
    return switch (request.getAction()) {
      case VALIDATE -> validate(request, timeout);
      case ENABLE, CANCEL -> propose(request, timeout);
      case UNRECOGNIZED -> refused(ErrorCode.UNKNOWN_METHOD);
    };
  }

  private static CompletableFuture<DowngradeResponse> refused(ErrorCode code) {
    return CompletableFuture.failedFuture(MetastoreException.of(code));
  }

  private CompletableFuture<DowngradeResponse> validate(
      DowngradeRequest request, Duration timeout) {
    try {
      var _ = target(request.getVersion());
    } catch (MetastoreException e) {
      return refused(e.code());
    }
    return reads
        .latestDowngrade(timeout)
        .thenApply(
            status -> {
              if (status.getDowngradeInfo().getEnabled()) {
                throw MetastoreException.of(ErrorCode.DOWNGRADE_IN_PROCESS);
              }
              return DowngradeResponse.newBuilder()
                  .setHeader(status.getHeader())
                  .setVersion(clusterVersion())
                  .build();
            });
  }

  private CompletableFuture<DowngradeResponse> propose(DowngradeRequest request, Duration timeout) {
    DowngradeRequest.Builder command = DowngradeRequest.newBuilder().setAction(request.getAction());
    if (request.getAction() == DowngradeRequest.DowngradeAction.ENABLE) {
      try {
        command.setVersion(target(request.getVersion()));
      } catch (MetastoreException e) {
        return refused(e.code());
      }
    }
    return writes.propose(
        () -> {},
        Proposal.newBuilder().setDowngrade(command),
        timeout,
        DowngradeResponse.Builder.class,
        response ->
            response
                .setHeader(writes.complete(response.getHeader()))
                .setVersion(clusterVersion())
                .build());
  }

  /** Returns the cluster's version, which has two parts. */
  private String clusterVersion() {
    return serverVersion.substring(0, serverVersion.lastIndexOf('.'));
  }

  /**
   * Returns the target of a downgrade with three parts, of which the last is 0.
   *
   * @throws MetastoreException if the text is not a version, or not the one before the cluster's
   */
  private String target(String text) {
    Matcher target = VERSION.matcher(text);
    if (!target.matches()) {
      throw MetastoreException.of(ErrorCode.WRONG_DOWNGRADE_VERSION_FORMAT);
    }
    Matcher own = VERSION.matcher(serverVersion);
    if (!own.matches()
        || !own.group(1).equals(target.group(1))
        || Integer.parseInt(own.group(2)) - 1 != Integer.parseInt(target.group(2))) {
      throw MetastoreException.of(ErrorCode.INVALID_DOWNGRADE_TARGET_VERSION);
    }
    return target.group(1) + "." + Integer.parseInt(target.group(2)) + ".0";
  }
}
