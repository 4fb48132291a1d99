package io.metastore.client;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Call;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.ToolCalls;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Blocking client of a running cluster. It talks to one member, and goes on to the next when that
 * one fails. All requests may be repeated. Belongs to one thread.
 *
 * <p>A cluster that has answered once is waited for without a limit, because a migration may go on
 * for days and the cluster will return. One that has never answered is probably a wrong address.
 */
public final class RemoteCluster implements AutoCloseable {
  /** Time in which a cluster must answer for the first time. */
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(20);

  private static final Duration HASH_TIMEOUT = Duration.ofHours(1);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Compaction mark of a store that was never compacted. */
  private static final long NEVER_COMPACTED = -1;

  /** Number of requests that are sent before the first answer is awaited. */
  private static final int PIPELINE = 256;

  private final String name;
  private final ConnectOptions options;
  private final Consumer<String> notices;
  private int member;
  private @Nullable RemoteMember connection;
  private boolean answered;

  /**
   * Creates a client that is not connected yet.
   *
   * @param name the cluster's role in messages
   * @param notices gets a line from time to time while the cluster does not answer
   */
  public RemoteCluster(String name, ConnectOptions options, Consumer<String> notices) {
    this.name = name;
    this.options = options;
    this.notices = notices;
  }

  /** Returns the options for all members. */
  public ConnectOptions options() {
    return options;
  }

  /** Returns the address of the member that is used at present. */
  public URI endpoint() {
    return options.endpoints().get(member);
  }

  /** Returns options for a connection to the present member only. */
  public ConnectOptions member() {
    return options.only(endpoint());
  }

  /** Sends a request until it is answered. */
  public <Q extends Message, R extends Message> R call(Call<Q, R> method, Q request)
      throws IOException, InterruptedException {
    return callAll(method, List.of(request)).getFirst();
  }

  /** Returns the hash of the history up to a revision, for which the member reads all of it. */
  public HashKVResponse hash(long revision) throws IOException, InterruptedException {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return callAll(ToolCalls.HASH_KV, List.of(request), HASH_TIMEOUT).getFirst();
  }

  /** Sends requests, many at a time, until all are answered. Returns the responses in order. */
  public <Q extends Message, R extends Message> List<R> callAll(Call<Q, R> method, List<Q> requests)
      throws IOException, InterruptedException {
    return callAll(method, requests, options.requestTimeout());
  }

  private <Q extends Message, R extends Message> List<R> callAll(
      Call<Q, R> method, List<Q> requests, Duration timeout)
      throws IOException, InterruptedException {
    List<R> responses = new ArrayList<>(requests.size());
    Retries retries = new Retries();
    while (responses.size() < requests.size()) {
      int to = Math.min(requests.size(), responses.size() + PIPELINE);
      try {
        CallOptions call =
            CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        List<ListenableFuture<R>> sent = new ArrayList<>();
        for (Q request : requests.subList(responses.size(), to)) {
          sent.add(
              ClientCalls.futureUnaryCall(
                  channel().newCall(EtcdMethods.of(method, request), call), request));
        }
        for (ListenableFuture<R> response : sent) {
          responses.add(response.get());
        }
        answered = true;
      } catch (ExecutionException e) {
        retries.failed(Status.fromThrowable(e.getCause()));
      } catch (StatusRuntimeException e) {
        retries.failed(e.getStatus());
      }
    }
    return responses;
  }

  /** Returns the connection to the present member, with the user's token. */
  public Channel channel() throws IOException {
    RemoteMember open = connection;
    if (open == null) {
      open = RemoteMember.open(endpoint(), options);
      connection = open;
      open.logIn();
    }
    return open.channel();
  }

  /** Closes the connection; the next request goes to the next member. */
  public void nextMember() {
    close();
    member = (member + 1) % options.endpoints().size();
  }

  private static ErrorCode code(Status status) {
    String text = status.getDescription();
    return text == null ? ErrorCode.OTHER : ErrorCode.ofText(text);
  }

  /**
   * Returns true if a failed request may succeed later, or with another member.
   *
   * @param status status of the failure
   */
  public static boolean isTransient(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, INTERNAL -> true;
      case UNKNOWN -> !String.valueOf(status.getDescription()).startsWith("metastore: ");
      case FAILED_PRECONDITION -> code(status) == ErrorCode.NOT_LEADER;
      default -> false;
    };
  }

  /** Returns true if a request was refused because its token is missing, old or unknown. */
  private static boolean wantsLogin(Status status) {
    return switch (code(status)) {
      case USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION -> true;
      default -> false;
    };
  }

  /** Failures of one request, or of one group. */
  private final class Retries {
    private final long started = System.nanoTime();
    private long reported = started;
    private int logins;
    // Failures of TLS in a row, which waiting does not mend. A closed port may open soon.
    private int ofTls;
    private boolean closedPortReported;

    /** Prepares the next attempt. Throws if there is no point in one. */
    void failed(Status status) throws IOException, InterruptedException {
      close();
      if (wantsLogin(status) && options.user().isPresent() && logins++ < 2) {
        return;
      }
      long now = System.nanoTime();
      Obstacle obstacle = Obstacle.of(status.getCause());
      ofTls = obstacle.isOfTls() ? ofTls + 1 : 0;
      boolean hopeless =
          ofTls >= options.endpoints().size() || now - started > FIRST_ANSWER.toNanos();
      if (!isTransient(status) || (!answered && hopeless)) {
        boolean denied = wantsLogin(status) || code(status) == ErrorCode.PERMISSION_DENIED;
        throw new ClusterException(
            "the "
                + name
                + " at "
                + endpoint()
                + (isTransient(status) ? " does not answer: " : " refuses: ")
                + RemoteMember.reason(status)
                + (denied ? "; it needs a user with the role root" : ""),
            code(status));
      }
      boolean closed = !answered && obstacle == Obstacle.CLOSED_PORT;
      if (now - reported > REPORT_NANOS || (closed && !closedPortReported)) {
        closedPortReported |= closed;
        reported = now;
        notices.accept("The " + name + " does not answer, waiting: " + RemoteMember.reason(status));
      }
      nextMember();
      TaskScope.pause(PAUSE_NANOS);
    }
  }

  /** Returns the state of the present member. */
  public StatusResponse status() throws IOException, InterruptedException {
    return call(Call.STATUS, StatusRequest.getDefaultInstance());
  }

  /** Returns the newest revision. Linearizable, except behind a migration's fence in MetaStore. */
  public long revision() throws IOException, InterruptedException {
    try {
      return call(Call.RANGE, oneKey(0)).getHeader().getRevision();
    } catch (ClusterException e) {
      if (e.code() == ErrorCode.CORRUPT) {
        return status().getHeader().getRevision();
      }
      throw e;
    }
  }

  private static RangeRequest oneKey(long revision) {
    return RemoteSnapshot.LINEARIZABLE_READ.toBuilder().setRevision(revision).build();
  }

  /**
   * Returns the compaction mark. No request returns it cheaply, so it is searched: reads below it
   * fail.
   *
   * @param known an earlier mark
   */
  public long compactedRevision(long known) throws IOException, InterruptedException {
    if (known >= 1 && isReadable(known)) {
      return known;
    }
    long readable = revision();
    // Revision 0 stands for the newest one. Nothing was compacted if revision 1 can be read.
    long compacted = Math.max(0, known);
    while (readable - compacted > 1) {
      long middle = compacted + (readable - compacted) / 2;
      if (isReadable(middle)) {
        readable = middle;
      } else {
        compacted = middle;
      }
    }
    return readable == 1 ? NEVER_COMPACTED : readable;
  }

  /** Returns false if a revision is below the compaction mark. */
  public boolean isReadable(long revision) throws IOException, InterruptedException {
    try {
      call(Call.RANGE, oneKey(revision));
      return true;
    } catch (ClusterException e) {
      if (e.code() == ErrorCode.COMPACTED) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    RemoteMember open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }
}
