package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.message.RangeRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks, time limits and counters of one method. Thread-safe.
 *
 * @param name full name of the method
 * @param all what it has in common with the other methods
 */
record ServedMethod(String name, Methods all, CallMetrics.Method counters) {
  /** Methods that a learner serves (behaviour 81 of the contract), Range only if serializable. */
  private static final Set<String> OF_LEARNERS =
      Set.of(
          MaintenanceGrpc.getStatusMethod().getFullMethodName(),
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
          OverviewGrpc.getCallerMethod().getFullMethodName(),
          OverviewGrpc.getClusterMethod().getFullMethodName(),
          OverviewGrpc.getTrafficMethod().getFullMethodName(),
          KVGrpc.getRangeMethod().getFullMethodName());

  Callers callers() {
    return all.callers();
  }

  CallResources resources() {
    return all.resources();
  }

  /**
   * Counts a call that starts, and checks its headers. Returns the reason to refuse it, or null.
   */
  @Nullable ErrorCode start(Metadata headers) {
    String apiVersion = RequestHeaders.apiVersion(headers);
    counters.started(apiVersion);
    if (isRefusedByLearner()) {
      return ErrorCode.NOT_SUPPORTED_FOR_LEARNER;
    }
    if (RequestHeaders.INVALID.equals(apiVersion)) {
      return ErrorCode.INVALID_CLIENT_API_VERSION;
    }
    return RequestHeaders.demandsLeader(headers) && !all.leaderKnown().getAsBoolean()
        ? ErrorCode.NO_LEADER
        : null;
  }

  private boolean isRefusedByLearner() {
    return all.learner().getAsBoolean() && !OF_LEARNERS.contains(name);
  }

  /**
   * Returns the status that ends a stream. Clients give up a stream at {@code no leader}, so only a
   * client that demands a leader gets that error, and only from a member that has lost its leader.
   * A starting member may not have heard it yet.
   */
  Status streamEnd(ErrorCode reason, Metadata headers) {
    boolean resumable = reason == ErrorCode.NO_LEADER && !isNoLeaderFinal(headers);
    return ClientRetries.status(name, resumable ? ErrorCode.TIMEOUT_WAIT_APPLIED_INDEX : reason);
  }

  /** Returns the status that ends a failed call. A stream may depend on that of a login. */
  Status callEnd(Status failure, Metadata headers) {
    return ErrorCode.NO_LEADER.text().equals(failure.getDescription()) && isNoLeaderFinal(headers)
        ? failure
        : ClientRetries.repeatableIfLogin(name, failure, headers);
  }

  private boolean isNoLeaderFinal(Metadata headers) {
    return RequestHeaders.demandsLeader(headers)
        && !callers().currency().lags()
        && !callers().currency().isStarting();
  }

  /** Counts a request and checks it. Returns the status to refuse it with, or null. */
  @Nullable Status receive(MessageLite request) {
    int size = request.getSerializedSize();
    counters.received(size);
    if (RequestMarshaller.isUnreadable(request, size)) {
      return RequestMarshaller.REFUSAL;
    }
    if (request instanceof RangeRequest range
        && !range.getSerializable()
        && all.learner().getAsBoolean()) {
      return Statuses.of(ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
    }
    return resources().requests().checkSize(size);
  }

  /** Returns the time for the response to a request, which the client may have limited. */
  Duration timeout(@Nullable Deadline deadline) {
    Duration time = timeLeft(deadline);
    return name.equals(KVGrpc.getRangeMethod().getFullMethodName()) ? shortIfLagging(time) : time;
  }

  private Duration shortIfLagging(Duration time) {
    return callers().currency().lags()
            && ClientRetries.repeats(name)
            && time.compareTo(ClientRetries.WAIT_MAX) > 0
        ? ClientRetries.WAIT_MAX
        : time;
  }

  private Duration timeLeft(@Nullable Deadline deadline) {
    Duration requestTimeout = all.requestTimeout();
    if (deadline == null) {
      return requestTimeout;
    }
    long left = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS));
    return left < requestTimeout.toNanos() ? Duration.ofNanos(left) : requestTimeout;
  }

  /** Waits until a request may be authorised; see {@link Callers}. */
  CompletableFuture<Void> admit(@Nullable Deadline deadline) {
    CompletableFuture<Void> current =
        callers().currency().await(shortIfLagging(timeLeft(deadline)));
    if (current.isDone()) {
      return current;
    }
    // Only a current store shows whether a member without a vote is a learner or a new voter.
    CompletableFuture<Void> admitted =
        current.thenRun(
            () -> {
              if (isRefusedByLearner()) {
                throw MetastoreException.of(ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
              }
            });
    var unused = admitted.whenComplete((done, failure) -> current.cancel(false));
    return admitted;
  }
}
