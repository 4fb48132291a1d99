package io.metastore.protocol.typed;

import io.metastore.api.AccessControl;
import io.metastore.api.Administration;
import io.metastore.api.Alarm;
import io.metastore.api.Bytes;
import io.metastore.api.ClusterMember;
import io.metastore.api.LeaderChange;
import io.metastore.api.PrefixQuota;
import io.metastore.api.QuotaUse;
import io.metastore.api.StatusReport;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.UpgradeRequest;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Call;
import io.metastore.protocol.UpgradeObstacle;
import io.metastore.protocol.file.NewFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implementation of {@link Administration} over etcd's messages. Thread-safe.
 *
 * @param scope owner of the listeners' threads
 */
record TypedAdministration(BlockingCalls calls, Supplier<List<URI>> endpoints, TaskScope scope)
    implements Administration {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);

  /** The default request timeout. With less, a slowly starting client misses healthy replicas. */
  private static final Duration REPLICA_ANSWER_MAX = Duration.ofSeconds(7);

  private static final int PORT_MAX = 65_535;

  /** Failures of a transfer that went to a member that does not lead, or to none. */
  private static final Set<ErrorCode> OTHER_LEADER =
      Set.of(ErrorCode.NO_LEADER, ErrorCode.NOT_LEADER, ErrorCode.LEADER_CHANGED);

  private AdminPort admin() {
    return calls.port().admin();
  }

  @Override
  public List<ClusterMember> members() {
    return list(true).stream().map(TypedAdministration::member).toList();
  }

  private List<Member> list(boolean linearizable) {
    MemberListRequest request =
        MemberListRequest.newBuilder().setLinearizable(linearizable).build();
    return calls.call(Call.MEMBERS, request).getMembersList();
  }

  private static ClusterMember member(Member member) {
    return new ClusterMember(
        member.getID(),
        member.getName(),
        member.getPeerURLsList().stream().map(URI::create).toList(),
        member.getClientURLsList().stream().map(URI::create).toList(),
        member.getIsLearner(),
        member.getMetastoreReplica());
  }

  @Override
  public ClusterMember addMember(List<URI> peerUrls) {
    return add(peerUrls, false);
  }

  @Override
  public ClusterMember addLearner(List<URI> peerUrls) {
    return add(peerUrls, true);
  }

  private ClusterMember add(List<URI> urls, boolean learner) {
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addAllPeerURLs(checked(urls)).setIsLearner(learner).build();
    return member(calls.call(Call.MEMBER_ADD, request).getMember());
  }

  private static List<String> checked(List<URI> peerUrls) {
    if (Objects.requireNonNull(peerUrls, "peerUrls").isEmpty()) {
      throw new IllegalArgumentException("peerUrls: at least one is needed");
    }
    for (URI url : peerUrls) {
      if (!url.toString().matches("https?://[^/]+:\\d+|unixs?:.+") || url.getPort() > PORT_MAX) {
        throw new IllegalArgumentException(
            "peerUrls: " + url + " is not of the form http://host:port or https://host:port");
      }
    }
    return peerUrls.stream().map(URI::toString).toList();
  }

  @Override
  public void promoteMember(long id) {
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
    calls.call(Call.MEMBER_PROMOTE, request);
  }

  @Override
  public void updateMember(long id, List<URI> peerUrls) {
    MemberUpdateRequest request =
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(checked(peerUrls)).build();
    calls.call(Call.MEMBER_UPDATE, request);
  }

  @Override
  public void removeMember(long id) {
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    calls.call(Call.MEMBER_REMOVE, request);
  }

  @Override
  public SequencedMap<ClusterMember, StatusReport> memberStatuses() {
    SequencedMap<ClusterMember, StatusReport> reports = new LinkedHashMap<>();
    ask(list(false), member -> admin().statusOf(member, timeoutFor(member)))
        .forEach((member, report) -> reports.put(member(member), report));
    return reports;
  }

  /** Returns less time for a replica, because a frozen one must not delay the report for long. */
  private Duration timeoutFor(Member member) {
    return member.getMetastoreReplica() && calls.timeout().compareTo(REPLICA_ANSWER_MAX) > 0
        ? REPLICA_ANSWER_MAX
        : calls.timeout();
  }

  @Override
  public SequencedMap<URI, StatusReport> endpointStatuses() {
    calls.requireOpen().run();
    return ask(endpoints.get(), endpoint -> admin().statusAt(endpoint, calls.timeout()));
  }

  /** Asks all at the same time, so that a silent one does not delay the others. */
  private <T> SequencedMap<T, StatusReport> ask(
      List<T> all, Function<T, CompletableFuture<StatusResponse>> status) {
    Map<T, StatusReport> answers = new ConcurrentHashMap<>();
    try (TaskScope asking = TaskScope.open("metastore")) {
      all.forEach(one -> asking.fork("status", () -> answers.put(one, report(one, status))));
      asking.join();
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot ask the members for their status", e.getCause());
    }
    SequencedMap<T, StatusReport> reports = new LinkedHashMap<>();
    all.forEach(one -> reports.put(one, Objects.requireNonNull(answers.get(one))));
    return reports;
  }

  private <T> StatusReport report(T one, Function<T, CompletableFuture<StatusResponse>> status) {
    long began = System.nanoTime();
    try {
      StatusResponse answer = calls.read(port -> status.apply(one));
      return new StatusReport.Answered(
          FromMessages.status(answer),
          Math.max(0, answer.getDbSizeQuota()),
          Duration.ofNanos(System.nanoTime() - began));
    } catch (MetastoreException e) {
      return new StatusReport.Failed(e);
    }
  }

  private static MetastoreException interrupted() {
    Thread.currentThread().interrupt();
    return MetastoreException.of(ErrorCode.CANCELED);
  }

  @Override
  public void moveLeader(long id) {
    long deadline = System.nanoTime() + calls.timeout().toNanos();
    try {
      while (!askLeaderToMove(id, deadline)) {
        TaskScope.pause(LOOK_INTERVAL.toNanos());
      }
      // The answering member may hear of the new leader after the old one did.
      while (leaderId() != id && System.nanoTime() - deadline < 0) {
        TaskScope.pause(LOOK_INTERVAL.toNanos());
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Returns false if the leader has changed meanwhile, and there is time to ask the new one. */
  private boolean askLeaderToMove(long id, long deadline) {
    try {
      List<Member> members = list(true);
      long leaderId = leaderId();
      Member leader =
          members.stream()
              .filter(member -> member.getID() == leaderId)
              .findFirst()
              .orElseThrow(() -> MetastoreException.of(ErrorCode.NO_LEADER));
      if (leaderId != id) {
        MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(id).build();
        calls.write(port -> port.admin().moveLeader(leader, request, calls.timeout()));
      }
      return true;
    } catch (MetastoreException e) {
      if (OTHER_LEADER.contains(e.code()) && System.nanoTime() - deadline < 0) {
        return false;
      }
      throw e;
    }
  }

  private long leaderId() {
    return calls.read(port -> port.admin().leader(calls.timeout())).leaderId();
  }

  @Override
  public Listening onLeaderChange(Consumer<LeaderChange> listener) {
    Objects.requireNonNull(listener, "listener");
    calls.requireOpen().run();
    return LeaderPoll.start(calls, listener, scope);
  }

  @Override
  public List<Alarm> alarms() {
    return calls.call(Call.ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList().stream()
        .map(
            raised ->
                new Alarm(
                    raised.getMemberID(),
                    raised.getAlarm() == AlarmType.NOSPACE
                        ? Alarm.Kind.NO_SPACE
                        : Alarm.Kind.CORRUPT))
        .toList();
  }

  @Override
  public boolean disarm(Alarm alarm) {
    Alarm.Kind kind = Objects.requireNonNull(alarm, "alarm").kind();
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.memberId())
            .setAlarm(kind == Alarm.Kind.NO_SPACE ? AlarmType.NOSPACE : AlarmType.CORRUPT)
            .build();
    return calls.call(Call.ALARM, request).getAlarmsCount() > 0;
  }

  @Override
  public QuotaUse setQuota(PrefixQuota quota) {
    return new QuotaCalls(calls).set(Objects.requireNonNull(quota, "quota"));
  }

  @Override
  public List<QuotaUse> quotas() {
    return new QuotaCalls(calls).list();
  }

  @Override
  public boolean removeQuota(Bytes prefix) {
    return new QuotaCalls(calls).remove(PrefixQuota.of(prefix).prefix());
  }

  @Override
  public void saveSnapshot(Path file) throws IOException {
    if (Files.exists(Objects.requireNonNull(file, "file"))) {
      throw new FileAlreadyExistsException(
          file.toString(), null, "the file exists; choose another name for the snapshot");
    }
    calls.requireOpen().run();
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    if (!Files.isDirectory(folder)) {
      throw new NoSuchFileException(folder.toString(), null, "create the snapshot's folder first");
    }
    try (NewFile saved = NewFile.begin(file, false)) {
      try (OutputStream out = new BufferedOutputStream(admin().guard(saved.write(), folder))) {
        admin().writeSnapshot(out, calls.timeout());
      }
      saved.complete();
    } catch (MetastoreException e) {
      throw e.withCallerTrace();
    }
  }

  @Override
  public AccessControl access() {
    return new TypedAccessControl(calls);
  }

  @Override
  public int clusterVersion() {
    return calls.call(Call.UPGRADE_STATUS, UpgradeRequest.getDefaultInstance()).getVersion();
  }

  @Override
  public int finalizeUpgrade() {
    UpgradeRequest request = UpgradeRequest.getDefaultInstance();
    // Without this check, a cluster of two releases might be raised to a version between them.
    requireNoObstacle(calls.call(Call.UPGRADE_STATUS, request));
    // Idempotent, but no read: after a timeout, the outcome is unknown.
    UpgradeStatus after =
        calls.write(port -> port.call(Call.UPGRADE_FINALIZE, request, calls.timeout()));
    requireNoObstacle(after);
    return after.getVersion();
  }

  private static void requireNoObstacle(UpgradeStatus status) {
    Optional<String> obstacle = UpgradeObstacle.of(status);
    if (obstacle.isPresent()) {
      throw new RefusedException(
          ErrorCode.OTHER,
          "the cluster version is " + status.getVersion() + ", and " + obstacle.get());
    }
  }

  @Override
  public String metrics() {
    calls.requireOpen().run();
    return admin().metrics();
  }
}
