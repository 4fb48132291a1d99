package io.metastore.app.differential;

import com.google.protobuf.ByteString;
import io.metastore.app.gateway.JsonMessages;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Session of two programs that elect a leader over the JSON gateway, in the way of Patroni: the
 * leader has a key with a lease, renews it, and loses it when it stops to do so; the other one sees
 * this in a watch and becomes the leader. The transcript has all responses, without what differs
 * between two clusters.
 */
final class LeaderSession {
  private static final String LEADER = key("leader");
  private static final int TIMEOUT_MILLIS = 60_000;

  private final String url;
  private final List<String> transcript = new ArrayList<>();

  private LeaderSession(int port) {
    this.url = "http://127.0.0.1:" + port;
  }

  /** Runs a session. Returns its transcript. */
  static List<String> run(int port) {
    LeaderSession session = new LeaderSession(port);
    try {
      session.run();
    } catch (IOException | RefusedRequestException e) {
      throw new IllegalStateException(session.transcript.toString(), e);
    }
    return session.transcript;
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String key(String name) {
    return "\"key\":\"" + base64("/service/db/" + name) + "\"";
  }

  private static String all() {
    return key("") + ",\"range_end\":\"" + base64("/service/db0") + "\"";
  }

  private static String put(String key, String value, int lease) {
    return "{" + key + ",\"value\":\"" + base64(value) + "\",\"lease\":\"" + lease + "\"}";
  }

  /** Returns a transaction that creates a key, and reads it if it exists. */
  private static String create(String key, String value, int lease) {
    return "{\"compare\":[{\"target\":\"CREATE\",\"result\":\"EQUAL\",\"create_revision\":\"0\","
        + key
        + "}],\"success\":[{\"request_put\":"
        + put(key, value, lease)
        + "}],\"failure\":[{\"request_range\":{"
        + key
        + "}}]}";
  }

  private HttpURLConnection send(String path, String json) throws IOException {
    HttpURLConnection http = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    http.setReadTimeout(TIMEOUT_MILLIS);
    http.setDoOutput(true);
    try (OutputStream out = http.getOutputStream()) {
      out.write(json.getBytes(StandardCharsets.UTF_8));
    }
    return http;
  }

  private String call(String path, String json) throws IOException {
    HttpURLConnection http = send("/v3/" + path, json);
    int status = http.getResponseCode();
    try (InputStream in = status == 200 ? http.getInputStream() : http.getErrorStream()) {
      String body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      // Our errors have the fields of both old and current etcd.
      String shared =
          KnownDifference.OLD_ETCD
              ? body
              : body.replaceFirst(
                  "\"error\":\"[^\"]*\",(\"message\":\"[^\"]*\"),(\"code\":\\d+)", "$2,$1");
      transcript.add(
          path
              + " "
              + status
              + " "
              + shared
                  .strip()
                  // Current etcd puts a space after commas in some builds.
                  .replaceAll(", (?=[\"{])", ",")
                  .replaceAll("\"(cluster_id|member_id|raft_term)\":\"\\d+\",?", "")
                  .replaceAll(",\"details\":\\[]", ""));
      return body;
    }
  }

  private void run() throws IOException, RefusedRequestException {
    // The first lease must end, but not before the leader has its keys.
    call("lease/grant", "{\"TTL\":\"15\",\"ID\":\"1\"}");
    call("lease/grant", "{\"TTL\":\"600\",\"ID\":\"2\"}");
    call("kv/txn", create(key("initialize"), "7", 0));
    call("kv/txn", create(key("initialize"), "8", 0));
    HttpURLConnection watch = send("/v3/watch", "{\"create_request\":{" + all() + "}}");
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))) {
      lines.readLine(); // the watch is there
      call("kv/put", put(key("members/a"), "{\"role\":\"replica\"}", 1));
      call("kv/txn", create(LEADER, "a", 1));
      call("kv/txn", create(LEADER, "b", 2));
      call("lease/keepalive", "{\"ID\":\"1\"}");
      readUntilLeaderIsLost(lines);
      call("kv/txn", create(LEADER, "b", 2));
    } finally {
      watch.disconnect();
    }
    call("lease/keepalive", "{\"ID\":\"1\"}");
    call("kv/put", put(key("members/a"), "{}", 1));
    call("kv/range", "{" + all() + ",\"serializable\":true}");
    call("kv/deleterange", "{" + all() + "}");
  }

  private void readUntilLeaderIsLost(BufferedReader lines)
      throws IOException, RefusedRequestException {
    while (true) {
      String line = String.valueOf(lines.readLine());
      byte[] json = line.replaceFirst("^\\{\"result\":", "").getBytes(StandardCharsets.UTF_8);
      WatchResponse response = JsonMessages.first(WatchResponse.getDefaultInstance(), json);
      if (response == null) {
        throw new IOException("the watch has ended");
      }
      for (Event event : response.getEventsList()) {
        ByteString key = event.getKv().getKey();
        transcript.add(
            event.getType() + " " + key.toStringUtf8() + " at " + event.getKv().getModRevision());
        if (event.getType() == Event.EventType.DELETE
            && key.toStringUtf8().endsWith("/members/a")) {
          return; // the last key of the lease
        }
      }
    }
  }
}
