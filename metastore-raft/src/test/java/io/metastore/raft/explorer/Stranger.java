package io.metastore.raft.explorer;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.raft.TestPassword;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Client without a user, in a cluster with authentication. It calls each member again and again,
 * from the moment in which the member has started. Like a front end, it waits for {@link
 * Node#whenCurrent} before each call. For one thread.
 */
final class Stranger {
  /** Only the members know it. They need it for the peer key after the loss of a disk. */
  static final String ROOT_PASSWORD = "secret";

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long PAUSE_MILLIS = 10;

  /** A member is called at every round after its start, and then at every so many. */
  private static final int ROUNDS = 10;

  private final Stage stage;
  private final Cluster cluster;
  private final Map<Run, Integer> rounds = new HashMap<>();

  Stranger(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
  }

  /** Turns authentication on. Returns true once every member has applied that. */
  static boolean lockOut(Cluster cluster) throws InterruptedException {
    List<AuthCommand.Builder> commands =
        List.of(
            AuthCommand.newBuilder()
                .setUserAdd(
                    AuthUserAddRequest.newBuilder()
                        .setName("root")
                        .setHashedPassword(TestPassword.inCommand(ROOT_PASSWORD))),
            AuthCommand.newBuilder()
                .setUserGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")),
            AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
    List<Run> runs = cluster.allServing();
    if (runs.stream().allMatch(run -> run.node().orElseThrow().auth().state().enabled())) {
      return true;
    }
    for (AuthCommand.Builder command : commands) {
      // A command that is repeated fails, which does no harm.
      var _ =
          Result.of(
              runs.getFirst(),
              node -> node.auth().change(Identity.TRUSTED, command.build(), Message.class, TIMEOUT),
              TIMEOUT);
    }
    return false;
  }

  /** Calls the members until the faults end. */
  void run() throws InterruptedException {
    while (stage.choices.isOpen()) {
      for (Run run : cluster.allServing()) {
        int round = rounds.merge(run, 1, Integer::sum);
        if (round < ROUNDS || round % ROUNDS == 0) {
          call(run);
        }
      }
      stage.sleep(PAUSE_MILLIS);
    }
  }

  private void call(Run run) {
    RangeRequest local = Clients.everything().setSerializable(true).build();
    expectRefusal(run, "serializable read", store -> store.range(local, TIMEOUT));
    expectRefusal(run, "read", store -> store.range(Clients.everything().build(), TIMEOUT));
    expectRefusal(run, "put", store -> store.put(Clients.putOf("stranger", "v"), TIMEOUT));
    expectRefusal(run, "watch", Stranger::watch);
  }

  private <T> void expectRefusal(
      Run run, String what, Function<MetadataStore, CompletableFuture<T>> call) {
    stage.trace.count("anonymous calls");
    var _ =
        run.call(
                node ->
                    node.whenCurrent(TIMEOUT)
                        .thenComposeAsync(now -> call.apply(node.store().as(Identity.ANONYMOUS))))
            .thenRun(
                () ->
                    stage.trace.violation(
                        Invariant.NO_ANONYMOUS, run.name() + " serves an anonymous " + what));
  }

  /** Watches all keys for a while. The result completes normally if an event arrives. */
  private static CompletableFuture<WatchResponse> watch(MetadataStore store) {
    FirstEvent first = new FirstEvent();
    WatchStream stream = store.watch(first);
    stream.request(Clients.watchOfEverything(1));
    return first
        .arrived
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .whenCompleteAsync((response, refusal) -> stream.close());
  }

  private static final class FirstEvent implements WatchReceiver {
    final CompletableFuture<WatchResponse> arrived = new CompletableFuture<>();

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      if (response.getCanceled()) {
        arrived.cancel(false);
      } else if (response.getEventsCount() > 0) {
        arrived.complete(response);
      }
    }

    @Override
    public void readyForRequest() {}

    @Override
    public void end(ErrorCode reason) {
      arrived.cancel(false);
    }
  }
}
