package io.metastore.app.http;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.text.JsonText;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Endpoints {@code /health}, {@code /livez}, {@code /readyz} and their sub-paths. Source: etcd
 * {@code server/etcdserver/api/etcdhttp/health.go}.
 */
public final class HealthEndpoints {
  /** Read that tests the store. The key need not exist. */
  private static final RangeRequest LINEARIZABLE =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).setKeysOnly(true).build();

  private static final RangeRequest SERIALIZABLE =
      LINEARIZABLE.toBuilder().setSerializable(true).build();

  private static final Set<AlarmType> KNOWN_ALARMS = Set.of(AlarmType.NOSPACE, AlarmType.CORRUPT);

  /** The store is being replaced or migrated into. A restart would only delay that. */
  private static final Set<ErrorCode> REFUSALS_WHILE_ALIVE =
      Set.of(ErrorCode.CORRUPT, ErrorCode.MIRROR_INCOMPLETE);

  private static final String SERIALIZABLE_READ = "serializable_read";
  private static final int HTTP_OK = 200;
  private static final String LINEARIZABLE_READ = "linearizable_read";
  private static final String DATA_CORRUPTION = "data_corruption";
  private static final String NON_LEARNER = "non_learner";
  private static final String NO_LEADER = "RAFT NO LEADER";
  private static final String DISK = "disk";

  private static final Duration PROMPT_READ_MAX = Duration.ofSeconds(1);
  private static final Duration READ_ON_STALLED_DISK_MAX = Duration.ofMillis(300);

  /**
   * Result of a check.
   *
   * @param failure reason of the failure; empty if the check passed
   */
  private record Outcome(String name, String failure) {
    boolean passed() {
      return failure.isEmpty();
    }
  }

  private final MetadataStore store;
  private final MemberState member;
  private final BooleanSupplier serving;
  private final Consumer<Boolean> checked;
  private final ScopeTimer timer;
  private final Duration timeout;

  /**
   * State of the member.
   *
   * @param leaderKnown true while the cluster has a leader
   * @param learner true while this member is a learner
   * @param farBehind true while this member is a replica that is far behind
   * @param catchingUp true while this member's reads may wait for entries that it has missed
   * @param unfinishedStart what the start has yet to do although reads pass; empty if nothing
   * @param diskTrouble what is wrong with a disk that stalls; empty if none does
   */
  public record MemberState(
      BooleanSupplier leaderKnown,
      BooleanSupplier learner,
      BooleanSupplier farBehind,
      BooleanSupplier catchingUp,
      Supplier<Optional<String>> unfinishedStart,
      Supplier<Optional<String>> diskTrouble) {}

  /**
   * Creates the endpoints of a node.
   *
   * @param store store that the checks read from
   * @param serving false when the server is stopping
   * @param checked receives the result of each request to {@code /health}, true for healthy
   * @param timeout longest time of a read
   */
  public HealthEndpoints(
      MetadataStore store,
      MemberState member,
      BooleanSupplier serving,
      Consumer<Boolean> checked,
      ScopeTimer timer,
      Duration timeout) {
    this.store = store;
    this.member = member;
    this.serving = serving;
    this.checked = checked;
    this.timer = timer;
    this.timeout = timeout;
  }

  /** Returns the endpoints by path. */
  public Map<String, Endpoint> endpoints() {
    Map<String, Supplier<CompletableFuture<Outcome>>> checks = new LinkedHashMap<>();
    checks.put(DATA_CORRUPTION, () -> CompletableFuture.completedFuture(dataCorruption()));
    checks.put(SERIALIZABLE_READ, () -> read(SERIALIZABLE_READ, SERIALIZABLE));
    checks.put(LINEARIZABLE_READ, this::linearizableRead);
    checks.put(NON_LEARNER, () -> CompletableFuture.completedFuture(nonLearner()));
    checks.put(DISK, () -> CompletableFuture.completedFuture(disk()));
    Map<String, Endpoint> endpoints = new HashMap<>();
    endpoints.put(
        "/health",
        Router.getOnly(
            exchange -> exchange.reply(health(exchange.call()).thenApply(this::counted))));
    probe(endpoints, "/livez", Map.of(SERIALIZABLE_READ, this::liveness));
    probe(endpoints, "/readyz", checks);
    return endpoints;
  }

  private void probe(
      Map<String, Endpoint> endpoints,
      String path,
      Map<String, Supplier<CompletableFuture<Outcome>>> checks) {
    checks.forEach((name, check) -> endpoints.put(path + "/" + name, probe(Map.of(name, check))));
    endpoints.put(path, probe(checks));
  }

  private Endpoint probe(Map<String, Supplier<CompletableFuture<Outcome>>> checks) {
    return Router.getOnly(exchange -> exchange.reply(probe(exchange.call(), checks)));
  }

  private HttpReply counted(HttpReply reply) {
    checked.accept(reply.status() == HTTP_OK);
    return reply;
  }

  private CompletionStage<HttpReply> health(HttpCall call) {
    boolean serializable = call.all("serializable").contains("true");
    if (!serving.getAsBoolean()) {
      return CompletableFuture.completedFuture(health("SERVER STOPPING"));
    }
    if (call.all("explain").contains("true") && !member.leaderKnown().getAsBoolean()) {
      return CompletableFuture.completedFuture(explainedLackOfLeader());
    }
    List<String> excluded = call.all("exclude");
    for (AlarmMember alarm : store.alarms()) {
      String type = alarm.getAlarm().toString();
      if (!excluded.contains(type)) {
        return CompletableFuture.completedFuture(
            health("ALARM " + (KNOWN_ALARMS.contains(alarm.getAlarm()) ? type : "UNKNOWN")));
      }
    }
    if (!serializable && !member.leaderKnown().getAsBoolean()) {
      return CompletableFuture.completedFuture(health(NO_LEADER));
    }
    return (serializable
            ? read("", SERIALIZABLE)
            : read("", LINEARIZABLE).thenApply(this::ifStarted))
        .thenApply(read -> health(read.passed() ? "" : "RANGE ERROR:" + read.failure()));
  }

  private CompletableFuture<Outcome> liveness() {
    return store
        .range(SERIALIZABLE, timeout)
        .handle(
            (response, failure) -> {
              boolean alive =
                  failure == null
                      || (Failures.cause(failure) instanceof MetastoreException refusal
                          && REFUSALS_WHILE_ALIVE.contains(refusal.code()));
              return new Outcome(SERIALIZABLE_READ, alive ? "" : FailureText.text(failure));
            });
  }

  private Outcome dataCorruption() {
    boolean raised =
        store.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
    return new Outcome(DATA_CORRUPTION, raised ? "alarm activated: CORRUPT" : "");
  }

  private Outcome nonLearner() {
    return new Outcome(
        NON_LEARNER, member.learner().getAsBoolean() ? "not supported for learner" : "");
  }

  private Outcome disk() {
    return new Outcome(DISK, member.diskTrouble().get().orElse(""));
  }

  private CompletableFuture<Outcome> linearizableRead() {
    if (member.farBehind().getAsBoolean()) {
      return CompletableFuture.completedFuture(
          new Outcome(LINEARIZABLE_READ, "this replica is cut off or far behind"));
    }
    CompletableFuture<Outcome> read =
        read(LINEARIZABLE_READ, LINEARIZABLE)
            .thenCompose(this::ifPrompt)
            .thenApply(this::ifStarted);
    return member.diskTrouble().get().isPresent()
        // It may wait for the disk, and a prober that gives up would not learn the reason.
        ? timer.limit(
            read,
            READ_ON_STALLED_DISK_MAX,
            new Outcome(LINEARIZABLE_READ, "no answer while a disk stalls"))
        : read;
  }

  private Outcome ifStarted(Outcome read) {
    return read.passed()
        ? new Outcome(read.name(), member.unfinishedStart().get().orElse(""))
        : read;
  }

  /** Reads again on a member that catches up. The first read may have waited for a leader. */
  private CompletableFuture<Outcome> ifPrompt(Outcome first) {
    return first.passed() && member.catchingUp().getAsBoolean()
        ? timer.limit(
            read(LINEARIZABLE_READ, LINEARIZABLE),
            PROMPT_READ_MAX,
            new Outcome(LINEARIZABLE_READ, "this member is still catching up"))
        : CompletableFuture.completedFuture(first);
  }

  private static HttpReply health(String reason) {
    String body =
        JsonText.object(
            json -> {
              json.writeStringField("health", String.valueOf(reason.isEmpty()));
              json.writeStringField("reason", reason);
            });
    return HttpReply.json(reason.isEmpty() ? 200 : 503, body);
  }

  /** Returns the answer for the console's login, which cannot ask for more without a quorum. */
  private static HttpReply explainedLackOfLeader() {
    Diagnosis diagnosis = Diagnosis.noQuorumOrElection("this member");
    String body =
        JsonText.object(
            json -> {
              json.writeStringField("health", "false");
              json.writeStringField("reason", NO_LEADER);
              json.writeStringField("summary", diagnosis.cause());
              json.writeStringField("remedy", diagnosis.remedy());
            });
    return HttpReply.json(503, body);
  }

  /**
   * Runs the checks that the request does not exclude. The response has etcd's format; if a check
   * fails, it lists all that ran.
   */
  private CompletionStage<HttpReply> probe(
      HttpCall call, Map<String, Supplier<CompletableFuture<Outcome>>> checks) {
    if (!serving.getAsBoolean()) {
      return CompletableFuture.completedFuture(HttpReply.text(503, "[-]serving failed: stopping"));
    }
    List<String> excluded = call.all("exclude");
    List<CompletableFuture<Outcome>> running =
        checks.entrySet().stream()
            .filter(check -> !excluded.contains(check.getKey()))
            .map(check -> check.getValue().get())
            .toList();
    return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
        .thenApply(
            done ->
                report(
                    running.stream().map(CompletableFuture::join).toList(),
                    call.query().containsKey("verbose")));
  }

  private static HttpReply report(List<Outcome> outcomes, boolean verbose) {
    StringBuilder lines = new StringBuilder();
    for (Outcome outcome : outcomes) {
      if (!outcome.passed()) {
        lines.append("[-]").append(outcome.name()).append(" failed: ").append(outcome.failure());
      } else {
        lines.append("[+]").append(outcome.name()).append(" ok");
      }
      lines.append('\n');
    }
    if (outcomes.stream().allMatch(Outcome::passed)) {
      return HttpReply.text(200, verbose ? lines + "ok" : "ok");
    }
    return HttpReply.text(503, lines.toString());
  }

  private CompletableFuture<Outcome> read(String name, RangeRequest request) {
    return store
        .range(request, timeout)
        .handle(
            (response, failure) ->
                new Outcome(name, failure == null ? "" : FailureText.text(failure)));
  }
}
