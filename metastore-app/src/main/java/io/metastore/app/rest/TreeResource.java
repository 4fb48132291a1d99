package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.api.Bytes;
import io.metastore.protocol.history.KeyTree;
import java.io.IOException;

/**
 * Resource {@code /tree/{key}}: the children of a prefix, among the keys that a client may read.
 */
final class TreeResource {
  private TreeResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    Parameters parameters = request.parameters().only("from", "limit", "revision");
    Bytes prefix = request.key();
    Bytes from = parameters.key("from");
    if (!from.isEmpty() && !from.startsWith(prefix)) {
      throw ProblemException.invalid(
          "parameter from must be a key that begins with the prefix in the path");
    }
    int limit = parameters.limit();
    long revision = parameters.number("revision");
    request.work(
        store -> {
          KeyTree tree = store.readable(prefix, revision).tree(store, prefix, from, limit);
          return ResponseJson.object(json -> write(json, tree));
        });
  }

  private static void write(JsonGenerator json, KeyTree tree) throws IOException {
    json.writeNumberField("revision", tree.revision());
    json.writeNumberField("keys", tree.keys());
    ResponseJson.objects(
        json,
        "children",
        tree.children(),
        (out, child) -> {
          ResponseJson.bytes(out, "key", child.path());
          if (child.isFolder()) {
            out.writeNumberField("keys", child.keys());
          }
        });
    if (tree.next().isPresent()) {
      ResponseJson.bytes(json, "next", tree.next().get());
    }
  }
}
