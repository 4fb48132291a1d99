package io.metastore.app.rest;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.app.http.HttpReply;
import io.metastore.protocol.history.ReadableKeys;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.List;

/**
 * Resource {@code /search/{key}}: the keys with a prefix that contain a text, in any case. One
 * request reads a {@link ScanBudget} at most, and says where the next one continues.
 */
final class SearchResource {
  private final SearchText text;
  private final boolean values;
  private final int limit;
  private final ScanBudget budget = new ScanBudget();
  // The worker's thread owns both.
  private final List<Bytes> found = new ArrayList<>();
  private Bytes last = Bytes.EMPTY;

  private SearchResource(Parameters parameters) {
    parameters.require("text", "the text that the keys must contain");
    text = SearchText.of(parameters);
    values = parameters.flag("values");
    limit = parameters.limit();
  }

  /** Answers GET. */
  static void read(ApiRequest request) {
    Parameters parameters =
        request.parameters().only("text", "values", "limit", "after", "revision");
    SearchResource search = new SearchResource(parameters);
    Bytes after = parameters.key("after");
    long revision = parameters.number("revision");
    request.work(store -> search.run(store, store.readable(request.key(), revision).after(after)));
  }

  private HttpReply run(CallerStore store, ReadableKeys keys) {
    boolean complete =
        keys.scan(
            store.typed(),
            range -> values ? range : range.keysOnly(),
            entry -> visit(store, entry));
    return ResponseJson.object(
        new OutputRow()
            .with("revision", keys.revision())
            .with("searched", budget.keys())
            .with("keys", ResponseJson.keys(found))
            .with("after", complete ? null : last));
  }

  private boolean visit(CallerStore store, KeyValue entry) {
    budget.spend(entry);
    last = entry.key();
    if (text.isIn(entry.key()) || text.isIn(entry.value())) {
      found.add(store.keep(entry.key()));
    }
    return found.size() < limit && budget.hasRoom();
  }
}
