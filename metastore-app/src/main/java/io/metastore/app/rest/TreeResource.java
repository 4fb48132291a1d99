package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.api.Bytes;
import io.metastore.protocol.history.KeyTree;
import io.metastore.tools.terminal.OutputRow;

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
          KeyTree tree =
              store.readable(prefix, revision).tree(store::readKept, prefix, from, limit);
          return ResponseJson.object(
              new OutputRow()
                  .with("revision", tree.revision())
                  .with("keys", tree.keys())
                  .with("children", Lists.transform(tree.children(), TreeResource::row))
                  .with("next", tree.next().orElse(null)));
        });
  }

  private static OutputRow row(KeyTree.Child child) {
    return new OutputRow()
        .with("key", child.path())
        .with("keys", child.isFolder() ? child.keys() : null);
  }
}
