package io.metastore.raft.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.lease.LeasePeers;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.UserRenewal;
import io.metastore.core.task.Failures;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.RequestKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Client for requests to other members outside the log, which their {@code PeerService} answers.
 *
 * <p>Thread-safe; no method blocks. Futures fail with a {@link MetastoreException}: {@code
 * LEADER_CHANGED} if the other member does not lead or cannot be reached, and {@code TIMEOUT} if it
 * does not answer in time.
 */
public final class PeerClient implements LeasePeers {
  /** Longest time that an answer may take: as long as a leader may need for a snapshot. */
  public static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

  private final Supplier<PeerLink> link;
  private final LongFunction<Optional<String>> addresses;

  /**
   * Creates a client.
   *
   * @param link returns the connections, which exist once the log is started
   * @param addresses returns the address of a member; empty if the log's configuration does not
   *     have it
   */
  public PeerClient(Supplier<PeerLink> link, LongFunction<Optional<String>> addresses) {
    this.link = link;
    this.addresses = addresses;
  }

  /** Asks a member of the log's configuration. */
  public CompletableFuture<PeerResponse> ask(
      long member, PeerRequest.Builder question, Duration timeout) {
    return addresses
        .apply(member)
        .map(address -> ask(new PeerAddress(member, address), question, timeout))
        .orElseGet(
            () -> CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.LEADER_CHANGED)));
  }

  /**
   * Asks the member at an address.
   *
   * @param timeout after which the answer is no longer needed, at most {@link #TIMEOUT_MAX}
   */
  public CompletableFuture<PeerResponse> ask(
      PeerAddress address, PeerRequest.Builder question, Duration timeout) {
    byte[] encoded = question.setTimeoutMillis(timeout.toMillis()).build().toByteArray();
    return link.get()
        .ask(address, RequestKind.QUESTION, encoded, timeout)
        .handle(
            (answer, failure) -> {
              if (failure != null) {
                throw Failures.withCause(
                    MetastoreException.of(
                        failure instanceof TimeoutException
                            ? ErrorCode.TIMEOUT
                            : ErrorCode.LEADER_CHANGED),
                    failure);
              }
              return decode(answer);
            });
  }

  /**
   * Decodes an answer.
   *
   * @throws MetastoreException if the answer is a refusal
   */
  public static PeerResponse decode(byte[] answer) {
    PeerResponse response;
    try {
      response = PeerResponse.parseFrom(answer);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a member's answer is damaged", e);
    }
    if (!response.getError().isEmpty()) {
      ErrorCode code = ErrorCode.valueOf(response.getError());
      throw MetastoreException.of(code == ErrorCode.NOT_LEADER ? ErrorCode.LEADER_CHANGED : code);
    }
    return response;
  }

  @Override
  public CompletableFuture<Long> renew(long leader, long id, Duration timeout) {
    return ask(leader, PeerRequest.newBuilder().setLeaseRenew(id), timeout)
        .thenApply(PeerResponse::getNumber);
  }

  @Override
  public CompletableFuture<Long> renew(long leader, UserRenewal renewal, Duration timeout) {
    return ask(leader, PeerRequest.newBuilder().setUserRenewal(renewal), timeout)
        .thenApply(PeerResponse::getNumber);
  }

  @Override
  public CompletableFuture<OptionalLong> remainingSeconds(long leader, long id, Duration timeout) {
    return ask(leader, PeerRequest.newBuilder().setLeaseRemaining(id), timeout)
        .thenApply(
            response ->
                response.getNumber() < 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(response.getNumber()));
  }

  @Override
  public CompletableFuture<List<Long>> ids(long leader, Duration timeout) {
    return ask(
            leader, PeerRequest.newBuilder().setLeaseIds(PeerNothing.getDefaultInstance()), timeout)
        .thenApply(PeerResponse::getIdsList);
  }
}
