package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.MessageLite;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.HashKVRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** Members of one round. Thread-safe once it has started. */
final class Cluster implements AutoCloseable {
  private final List<Member> members = new ArrayList<>();
  private final Users users = new Users();
  private final Map<String, Integer> refusals = new ConcurrentSkipListMap<>();

  /** Starts a member for each set of flags, and waits until all serve. */
  void start(Path folder, List<Flags> flags) throws Exception {
    List<String> peers = new ArrayList<>();
    for (int i = 1; i <= flags.size(); i++) {
      Path own = Files.createDirectories(folder.resolve("n" + i));
      peers.add("n" + i + "=http://127.0.0.1:" + ServerProcess.peerPort(own));
    }
    Map<String, String> environment = Preemption.environment(folder);
    for (Flags own : flags) {
      String name = "n" + (members.size() + 1);
      members.add(
          new Member(name, folder.resolve(name), String.join(",", peers), environment, own));
    }
    for (Member member : members) {
      member.awaitServing();
    }
  }

  List<Member> members() {
    return members;
  }

  /** Returns the member for any number that is not negative. */
  Member member(int number) {
    return members.get(number % members.size());
  }

  /** Returns the members whose limits allow a request. */
  List<Member> accepting(MessageLite request) {
    return members.stream().filter(member -> member.flags().accepts(request)).toList();
  }

  Users users() {
    return users;
  }

  Client client(Member member) {
    return new Client(this, member, member.channel(), Users.APP, false);
  }

  Client root(Member member) {
    return new Client(this, member, member.channel(), Users.ROOT, false);
  }

  void checkAlive() throws InterruptedException {
    for (Member member : members) {
      member.checkAlive();
    }
  }

  /** Checks that no alarm is raised and that all members have one hash. Returns the hash. */
  int agreedHash(long revision) throws Exception {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    List<Integer> hashes =
        Tasks.map(
            members,
            member -> {
              Client root = root(member);
              // After its own write, a member has applied all earlier ones.
              root.smallPut();
              AlarmResponse raised =
                  root.call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance());
              assertEquals(List.of(), raised.getAlarmsList(), "alarms");
              return root.call(MaintenanceGrpc.getHashKVMethod(), request).getHash();
            });
    assertEquals(1, Set.copyOf(hashes).size(), "different hashes " + hashes);
    return hashes.getFirst();
  }

  void countRefusal(String reason) {
    refusals.merge(reason, 1, Integer::sum);
  }

  /** Returns the numbers of refusals since the last call. */
  String takeRefusals() {
    String text = refusals.isEmpty() ? "" : ", refusals " + refusals;
    refusals.clear();
    return text;
  }

  @Override
  public void close() {
    members.forEach(Member::close);
  }
}
