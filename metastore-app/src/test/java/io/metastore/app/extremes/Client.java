package io.metastore.app.extremes;

import com.google.protobuf.MessageLite;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.support.model.Answer;
import io.metastore.support.model.Command;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Client of one member. It repeats a request after a documented refusal, and fails the test at any
 * other error. Thread-safe.
 */
record Client(Cluster cluster, Member member, ManagedChannel channel, String user, boolean slow) {
  /** Overload, an election, which a busy machine may cause at any time, and a forgotten token. */
  private static final Set<ErrorCode> REFUSALS =
      Set.of(
          ErrorCode.REQUEST_TOO_MANY_REQUESTS,
          ErrorCode.NO_LEADER,
          ErrorCode.LEADER_CHANGED,
          ErrorCode.TIMEOUT,
          ErrorCode.TIMEOUT_DUE_TO_LEADER_FAIL,
          ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST,
          ErrorCode.TIMEOUT_WAIT_APPLIED_INDEX,
          ErrorCode.INVALID_AUTH_TOKEN);

  /** Statuses that gRPC gives to the calls of a connection that ends. */
  private static final Set<Status.Code> DISCONNECTED =
      Set.of(
          Status.Code.UNAVAILABLE,
          Status.Code.CANCELLED,
          Status.Code.INTERNAL,
          Status.Code.UNKNOWN);

  private static final long PAUSE_MILLIS_MIN = 1000;

  /** With shorter pauses, the retries of large requests keep the test from reading its replies. */
  private static final long PAUSE_MILLIS_MAX = 8000;

  /** Put outside all workloads. */
  static final Command.Put SMALL_PUT = new Command.Put("/small", "", 0, false, false, false);

  interface Attempt<T> {
    T on(Connection connection) throws Exception;
  }

  /** Returns this client, or that of another member if the request exceeds this member's limits. */
  Client accepting(MessageLite request) {
    return member.flags().accepts(request)
        ? this
        : cluster.client(cluster.accepting(request).getFirst());
  }

  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws Exception {
    return retry(connection -> connection.call(method, request));
  }

  /** Sends a request that fails with the given error if an earlier attempt has succeeded. */
  <Q> void ensure(MethodDescriptor<Q, ?> method, Q request, ErrorCode repeated) throws Exception {
    var _ = failsWith(method, request, repeated);
  }

  /** Returns true if a request fails with the given error, and false if it succeeds. */
  <Q> boolean failsWith(MethodDescriptor<Q, ?> method, Q request, ErrorCode error)
      throws Exception {
    return retry(
        connection -> {
          try {
            connection.call(method, request);
            return false;
          } catch (StatusRuntimeException e) {
            if (code(e) != error) {
              throw e;
            }
            return true;
          }
        });
  }

  Answer read(Command command) throws Exception {
    return retry(connection -> Calls.execute(connection, command));
  }

  /** Returns the revision of a small put. */
  long smallPut() throws Exception {
    return call(KVGrpc.getPutMethod(), Requests.put(SMALL_PUT)).getHeader().getRevision();
  }

  void grant(Command.Grant lease) throws Exception {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(lease.id()).setTTL(lease.ttl()).build();
    ensure(LeaseGrpc.getLeaseGrantMethod(), request, ErrorCode.LEASE_EXIST);
  }

  <T> T retry(Attempt<T> attempt) throws Exception {
    long start = System.nanoTime();
    for (long pauseMillis = PAUSE_MILLIS_MIN;
        ;
        pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
      String token = "";
      try {
        token = cluster.users().token(member, user);
        return attempt.on(new Connection(channel, token, slow));
      } catch (StatusRuntimeException e) {
        TimeUnit.MILLISECONDS.sleep(
            ThreadLocalRandom.current()
                .nextLong(
                    code(e) == ErrorCode.REQUEST_TOO_MANY_REQUESTS
                        ? pauseMillis
                        : pauseMillis / 4));
        cluster.checkAlive();
        if (!isDocumented(e)) {
          throw new AssertionError(member + " fails a legal request: " + e.getMessage(), e);
        }
        if (System.nanoTime() - start > Connection.DEADLINE.toNanos()) {
          throw new AssertionError(member + " keeps refusing a request: " + e.getMessage(), e);
        }
        cluster.countRefusal(code(e) == ErrorCode.OTHER ? "DISCONNECTED" : code(e).name());
        if (code(e) == ErrorCode.INVALID_AUTH_TOKEN) {
          cluster.users().forget(token);
        }
        channel.resetConnectBackoff();
      }
    }
  }

  private boolean isDocumented(StatusRuntimeException failure) throws IOException {
    ErrorCode code = code(failure);
    if (code == ErrorCode.OTHER || code == ErrorCode.STOPPED) {
      return DISCONNECTED.contains(failure.getStatus().getCode()) && member.mayDisconnect();
    }
    return REFUSALS.contains(code);
  }

  static ErrorCode code(StatusRuntimeException failure) {
    return ErrorCode.ofText(String.valueOf(failure.getStatus().getDescription()));
  }
}
