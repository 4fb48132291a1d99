package io.metastore.app;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Calls without a user, each of which a cluster with authentication refuses. */
final class AnonymousCalls {
  /** Bodies by the paths of the JSON gateway. */
  private static final Map<String, String> CALLS =
      Map.of(
          "kv/put", "{\"key\":\"YQ==\"}",
          "kv/range", "{\"key\":\"YQ==\",\"serializable\":true}",
          "lease/grant", "{\"TTL\":60}",
          "auth/user/add", "{\"name\":\"intruder\",\"password\":\"x\"}",
          "cluster/member/list", "{}",
          "maintenance/status", "{}");

  private AnonymousCalls() {}

  /** Returns the paths of the calls. */
  static List<String> paths() {
    return CALLS.keySet().stream().sorted().toList();
  }

  /** Returns the HTTP status of a call; 0 if the member does not answer. */
  static int status(int port, String path) {
    String body = Objects.requireNonNull(CALLS.get(path));
    try {
      String reply =
          TestServer.raw(
              port,
              "POST /v3/%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n".formatted(path)
                  + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body));
      return reply.startsWith("HTTP/1.1 ") ? Integer.parseInt(reply.substring(9, 12)) : 0;
    } catch (IOException e) {
      return 0;
    }
  }
}
