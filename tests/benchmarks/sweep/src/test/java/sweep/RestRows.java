package sweep;

import static sweep.Subject.LARGE;
import static sweep.Subject.SMALL;

import java.io.BufferedReader;
import java.io.IOException;

/** The rows of the REST API. etcd has none, so its gateway's rows of the same names stand in. */
final class RestRows extends Rows {
  RestRows() {
    super(Row.Via.REST);
    add("put 37 B", call("PUT /kv//small", SMALL));
    add("put 310 kB", call("PUT /kv//large", LARGE));
    add("get 37 B", get("/kv//small"));
    add("get 310 kB", get("/kv//large"));
    add("get the first of 700 versions", s -> get("/kv//deep?revision=" + s.versions()).prepare(s));
    add("list 17 keys", get("/kv//few/?prefix"));
    add("list 13000 keys", get("/kv//many/?prefix"));
    add("list 37 keys of 70 kB", get("/kv//blobs/?prefix"));
    add("list 13000 keys without values", get("/kv//many/?keys"));
    add("count 13000 keys", get("/kv//many/?count"));
    once(
        "delete 2300 keys",
        after(s -> s.fill("/old/", 2300, SMALL), call("DELETE /kv//old/?prefix", "")));
    add("watch a put", RestRows::watchPuts);
    add("watch 700 past versions", RestRows::watchPast);
    add("grant and revoke a lease", s -> () -> s.members.rest("DELETE /leases/" + grant(s), ""));
    add("renew a lease", s -> call("POST /leases/%x/renew".formatted(s.lease()), "").prepare(s));
    add(
        "list a lease's 1900 keys",
        s -> get("/leases/%x?keys".formatted(s.leaseWithKeys())).prepare(s));
    add("lock and unlock", RestRows::lock);
    add("add and delete a role", s -> both(s, "/roles?name=r", "/roles/r"));
    add("members", get("/members"));
    add("state of the cluster", get("/cluster"));
    add("events", get("/events"));
    add("metrics", get("/metrics"));
    add("130 folders", get("/tree//many/"));
    add("usage of 13000 keys", get("/usage//many/?full"));
    add("search 13000 values", get("/search//many/?values&text=absent"));
    add("history of 700 versions", after(Subject::versions, get("/history//deep?limit=700")));
    add("changes of 2300 keys", after(s -> s.deleted("/old/", 2300), get("/changes//old/")));
    add(
        "diff of 2300 keys",
        s -> get("/diff//old/?prefix&from=" + s.deleted("/old/", 2300)).prepare(s));
    once(
        "restore 2300 keys",
        s ->
            call("POST /restore//old/?prefix&revision=" + s.deleted("/old/", 2300), "").prepare(s));
  }

  private static Row.Setup call(String request, String body) {
    return subject -> () -> subject.members.rest(request, body);
  }

  private static Row.Setup get(String path) {
    return call("GET " + path, "");
  }

  private static Row.Step both(Subject s, String posted, String deleted) {
    return () -> {
      s.members.rest("POST " + posted, "");
      s.members.rest("DELETE " + deleted, "");
    };
  }

  private static Row.Step lock(Subject s) {
    String path = "/locks/a?lease=%x".formatted(s.lease());
    return both(s, path, path);
  }

  private static String grant(Subject s) throws IOException {
    return s.members.rest("POST /leases", "ttl=60").replaceAll("(?s).*\"id\": ?\"(\\w+)\".*", "$1");
  }

  private static Row.Step watchPuts(Subject s) throws IOException {
    BufferedReader events = s.closing(s.members.lines("GET", "/kv//watched?watch", new byte[0]));
    return () -> {
      s.members.rest("PUT /kv//watched", SMALL);
      await(events, 1);
    };
  }

  private static Row.Step watchPast(Subject s) {
    String path = "/kv//deep?watch&revision=" + s.versions();
    return () -> {
      try (BufferedReader events = s.members.lines("GET", path, new byte[0])) {
        await(events, 700);
      }
    };
  }

  private static void await(BufferedReader events, int count) throws IOException {
    for (int seen = 0; seen < count; ) {
      seen += events.readLine().startsWith("data:") ? 1 : 0;
    }
  }
}
