package sweep;

import static sweep.Rpc.Method.ADD_ROLE;
import static sweep.Rpc.Method.CAMPAIGN;
import static sweep.Rpc.Method.COMPACT;
import static sweep.Rpc.Method.DEFRAGMENT;
import static sweep.Rpc.Method.DELETE;
import static sweep.Rpc.Method.DELETE_ROLE;
import static sweep.Rpc.Method.GRANT;
import static sweep.Rpc.Method.HASH;
import static sweep.Rpc.Method.LOCK;
import static sweep.Rpc.Method.LOG_IN;
import static sweep.Rpc.Method.MEMBERS;
import static sweep.Rpc.Method.PUT;
import static sweep.Rpc.Method.RANGE;
import static sweep.Rpc.Method.RENEW;
import static sweep.Rpc.Method.RESIGN;
import static sweep.Rpc.Method.REVOKE;
import static sweep.Rpc.Method.SNAPSHOT;
import static sweep.Rpc.Method.STATUS;
import static sweep.Rpc.Method.TIME_TO_LIVE;
import static sweep.Rpc.Method.TXN;
import static sweep.Rpc.Method.UNLOCK;
import static sweep.Rpc.Method.WATCH;
import static sweep.Subject.LARGE;
import static sweep.Subject.SMALL;

import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.CampaignResponse;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LockResponse;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResignRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.UnlockRequest;
import io.metastore.core.message.WatchResponse;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rows of gRPC, and those of the gateway. */
final class RpcRows extends Rows {
  private static final String READER = "name: 'reader' password: '" + Subject.PASSWORD + "'";
  private final AtomicLong jobs = new AtomicLong(1_000_000_000);

  RpcRows(Row.Via via) {
    super(via);
    keys();
    watchesAndLeases();
    add("lock and unlock", this::lock);
    add("lock and unlock, 5 clients", 5, s -> () -> lockWithNewLease(s));
    add("lock by a transaction, and delete", this::mutex);
    add("campaign and resign", this::campaign);
    add("queue, 8 clients", 8, after(s -> s.deleted("/queue/", 7000), s -> () -> queue(rpc(s))));
    add("members", call(MEMBERS, "linearizable: true"));
    add("status", call(STATUS, ""));
    add("add and delete a role", s -> both(s, ADD_ROLE, "name: 'r'", DELETE_ROLE, "role: 'r'"));
    add("log in", after(Subject::authenticating, call(LOG_IN, READER)));
    add("get with a token", after(Subject::authenticating, this::getWithToken));
    add("hash after many deletes", after(Subject::manyDeletes, call(HASH, "")));
    once(
        "compact many deletes",
        s -> rpc(s).step(COMPACT, "physical: true revision: " + s.manyDeletes()));
    add("hash after a compaction", after(Subject::forget, call(HASH, "")));
    once("defragment", after(Subject::forget, call(DEFRAGMENT, "")));
    add("snapshot", after(Subject::forget, call(SNAPSHOT, "")));
  }

  private void keys() {
    add("put 37 B", call(PUT, put("/small", SMALL)));
    add("put 37 B, 23 clients", 23, call(PUT, put("/small", SMALL)));
    add("put 310 kB", call(PUT, put("/large", LARGE)));
    add("get 37 B", call(RANGE, "key: '/small'"));
    add("get 310 kB", call(RANGE, "key: '/large'"));
    add(
        "get the first of 700 versions",
        s -> rpc(s).step(RANGE, "key: '/deep' revision: " + s.versions()));
    add("list 17 keys", call(RANGE, prefix("/few")));
    add("list 13000 keys", call(RANGE, prefix("/many")));
    add("list 37 keys of 70 kB", call(RANGE, prefix("/blobs")));
    add("list 13000 keys without values", call(RANGE, prefix("/many") + "keys_only: true"));
    add("count 13000 keys", call(RANGE, prefix("/many") + "count_only: true"));
    add(
        "newest of 13000 keys",
        call(RANGE, prefix("/many") + "limit: 1 sort_target: MOD sort_order: DESCEND"));
    add(
        "list 2300 deleted keys",
        s -> rpc(s).step(RANGE, prefix("/old") + "revision: " + s.deleted("/old/", 2300)));
    add(
        "list a prefix after 7000 deletes",
        after(s -> s.deleted("/empty/", 7000), call(RANGE, prefix("/empty"))));
    once(
        "delete 2300 keys", after(s -> s.fill("/old/", 2300, SMALL), call(DELETE, prefix("/old"))));
    add("transaction of 1 put", call(TXN, txn(1)));
    add("transaction of 110 puts", call(TXN, txn(110)));
  }

  private void watchesAndLeases() {
    add("watch a put", this::watchPuts);
    add("watch 700 past versions", this::watchPast);
    add("grant and revoke a lease", s -> () -> rpc(s).send(REVOKE, "ID: " + grant(s)));
    add("renew a lease", s -> rpc(s).step(RENEW, "ID: " + s.lease()));
    add(
        "list a lease's 1900 keys",
        s -> rpc(s).step(TIME_TO_LIVE, "keys: true ID: " + s.leaseWithKeys()));
    once("revoke a lease with 1900 keys", s -> rpc(s).step(REVOKE, "ID: " + s.leaseWithKeys()));
  }

  private Rpc rpc(Subject subject) {
    return rpc(subject.members);
  }

  private Rpc rpc(Members members) {
    return via == Row.Via.GRPC ? members.grpc() : members.gateway();
  }

  private Row.Setup call(Rpc.Method method, String request) {
    return subject -> rpc(subject).step(method, request);
  }

  private Row.Step both(Subject s, Rpc.Method first, String a, Rpc.Method second, String b) {
    return () -> {
      rpc(s).send(first, a);
      rpc(s).send(second, b);
    };
  }

  private static String put(String key, String value) {
    return "key: '%s' value: '%s' ".formatted(key, value);
  }

  private static String prefix(String folder) {
    return "key: '%s/' range_end: '%s0' ".formatted(folder, folder);
  }

  private static String txn(int puts) {
    return IntStream.range(0, puts)
        .mapToObj(i -> "success { request_put { %s} }".formatted(put("/txn/" + i, SMALL)))
        .collect(Collectors.joining(" ", "compare { key: '/none' version: 0 } ", ""));
  }

  private long grant(Subject s) throws Exception {
    return ((LeaseGrantResponse) rpc(s).send(GRANT, "TTL: 60")).getID();
  }

  private Row.Step watchPuts(Subject s) throws Exception {
    var events = s.closing(rpc(s).open(WATCH, WATCH.request("create_request { key: '/watched' }")));
    events.next().call();
    Row.Step put = rpc(s).step(PUT, put("/watched", SMALL));
    return () -> {
      put.run();
      events.next().call();
    };
  }

  private Row.Step watchPast(Subject s) throws Exception {
    var request =
        WATCH.request("create_request { key: '/deep' start_revision: %d }".formatted(s.versions()));
    return () -> {
      try (var events = rpc(s).open(WATCH, request)) {
        for (int seen = 0; seen < 700; ) {
          seen += ((WatchResponse) events.next().call()).getEventsCount();
        }
      }
    };
  }

  private Row.Step lock(Subject s) throws Exception {
    return lock(s, s.lease());
  }

  private Row.Step lock(Subject s, long lease) throws Exception {
    var request = LOCK.request("name: '/lock' lease: " + lease);
    return () -> {
      var held = (LockResponse) rpc(s).send(LOCK, request);
      rpc(s).send(UNLOCK, UnlockRequest.newBuilder().setKey(held.getKey()).build());
    };
  }

  private void lockWithNewLease(Subject s) throws Exception {
    long lease = grant(s);
    lock(s, lease).run();
    rpc(s).send(REVOKE, "ID: " + lease);
  }

  /** The requests with which clients take a lock without the lock service. */
  private Row.Step mutex(Subject s) {
    String txn =
        """
        compare { key: '/mutex/a' target: CREATE create_revision: 0 }
        success { request_put { key: '/mutex/a' lease: %d } }
        success { request_range { %s limit: 1 sort_target: CREATE sort_order: ASCEND } }
        """
            .formatted(s.lease(), prefix("/mutex"));
    return both(s, TXN, txn, DELETE, "key: '/mutex/a'");
  }

  private Row.Step campaign(Subject s) throws Exception {
    var request = CAMPAIGN.request("name: '/election' value: 'a' lease: " + s.lease());
    return () -> {
      var won = (CampaignResponse) rpc(s).send(CAMPAIGN, request);
      rpc(s).send(RESIGN, ResignRequest.newBuilder().setLeader(won.getLeader()).build());
    };
  }

  /** Adds a job, and takes the first one that no other client takes. */
  private void queue(Rpc rpc) throws Exception {
    rpc.send(PUT, put("/queue/" + jobs.incrementAndGet(), SMALL));
    String take;
    do {
      var list = (RangeResponse) rpc.send(RANGE, prefix("/queue") + "limit: 1");
      String first = list.getKvs(0).getKey().toStringUtf8();
      take =
          """
          compare { key: '%s' result: GREATER version: 0 }
          success { request_delete_range { key: '%s' } }
          """
              .formatted(first, first);
    } while (!((TxnResponse) rpc.send(TXN, take)).getSucceeded());
  }

  private Row.Step getWithToken(Subject s) throws Exception {
    String token = ((AuthenticateResponse) rpc(s).send(LOG_IN, READER)).getToken();
    return rpc(s.members.with(token)).step(RANGE, "key: '/small'");
  }
}
