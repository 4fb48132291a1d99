package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Range;
import io.metastore.app.http.HttpReply;
import io.metastore.protocol.history.KeyDifference;
import io.metastore.tools.lines.LineHunk;
import io.metastore.tools.terminal.OutputRow;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Resource {@code /diff/{key}}: the lines of a value or the keys of a prefix that differ. */
final class DiffResource {
  private DiffResource() {}

  /** Compares two revisions. */
  static void read(ApiRequest request) {
    Parameters parameters = request.parameters().only("from", "to", "prefix", "limit");
    parameters.require("from", "the revision to compare with");
    long from = parameters.number("from");
    long to = parameters.number("to");
    int limit = parameters.limit();
    if (parameters.flag("prefix")) {
      request.work(store -> keys(store, Keys.prefix(request.key()), from, to, limit));
    } else {
      Bytes key = request.oneKey();
      request.work(store -> lines(store, key, from, value(store, key, to)));
    }
  }

  /** Compares the stored value with one that the client is about to write. Changes nothing. */
  static void propose(ApiRequest request) {
    Parameters parameters = request.parameters().only("value");
    parameters.require("value", "the value to compare with the stored one");
    Bytes key = request.oneKey();
    request.work(store -> lines(store, key, 0, parameters.key("value")));
  }

  private static Bytes value(CallerStore store, Bytes key, long revision) {
    return entry(store, key, revision).map(KeyValue::value).orElse(Bytes.EMPTY);
  }

  private static Optional<KeyValue> entry(CallerStore store, Bytes key, long revision) {
    return store.typed().range(Range.of(key).at(revision)).first();
  }

  private static HttpReply lines(CallerStore store, Bytes key, long from, Bytes after) {
    Optional<KeyValue> before = entry(store, key, from);
    Optional<List<LineHunk>> hunks =
        LineHunk.between(before.map(KeyValue::value).orElse(Bytes.EMPTY), after);
    return ResponseJson.object(
        new OutputRow()
            .with("mod_revision", before.map(KeyValue::modRevision).orElse(0L))
            .with("complete", hunks.isPresent())
            .with("hunks", Lists.transform(hunks.orElse(List.of()), DiffResource::hunk)));
  }

  private static OutputRow hunk(LineHunk hunk) {
    return new OutputRow()
        .with("before_line", hunk.beforeLine())
        .with("after_line", hunk.afterLine())
        .with("lines", Lists.transform(hunk.lines(), DiffResource::line));
  }

  private static OutputRow line(LineHunk.Line line) {
    return new OutputRow().with("sign", line.sign()).with("text", line.text());
  }

  /** Returns a key that differs, without its values. */
  private static OutputRow key(CallerStore store, KeyDifference difference) {
    return new OutputRow()
        .with("key", store.keep(difference.key()))
        .with("kind", difference.kind().name().toLowerCase(Locale.ROOT));
  }

  private static HttpReply keys(CallerStore store, Keys keys, long from, long to, int limit) {
    List<OutputRow> found =
        KeyDifference.between(store.typed(), keys, from, to)
            .map(difference -> key(store, difference))
            .limit(limit + 1L)
            .toList();
    return ResponseJson.object(
        new OutputRow()
            .with("complete", found.size() <= limit)
            .with("keys", found.subList(0, Math.min(limit, found.size()))));
  }
}
