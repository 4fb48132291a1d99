package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RevisionOrigin;
import io.metastore.app.http.HttpReply;
import io.metastore.protocol.history.KeyHistory;
import io.metastore.protocol.history.OriginFilter;
import io.metastore.protocol.history.PrefixChanges;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.terminal.OutputRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Resources {@code /history/{key}} and {@code /changes/{key}}: the versions of one key, and the
 * revisions that changed a prefix. Both begin with the newest. {@code /revision} finds the revision
 * of a time.
 */
final class HistoryResource {
  private HistoryResource() {}

  /** Lists the versions of a key, without their values. */
  static void versions(ApiRequest request) {
    Parameters parameters = request.parameters();
    OriginFilter filter = filter(parameters);
    long from = parameters.number("revision");
    int limit = parameters.limit();
    request.work(
        store -> {
          Metastore typed = store.typed();
          Bytes key = request.oneKey();
          KeyHistory history =
              KeyHistory.read(typed, key, filter.start(typed, from), filter.candidates(limit));
          var page =
              filter.select(
                  typed,
                  Keys.one(key),
                  history.versions(),
                  KeyHistory.Version::revision,
                  history.next(),
                  limit);
          var rows = Lists.transform(page.changes(), each -> row(each, page.origins()));
          return page("versions", rows, page.next(), history.oldestRevision());
        });
  }

  private static OutputRow row(KeyHistory.Version version, Map<Long, RevisionOrigin> origins) {
    OutputRow row =
        new OutputRow()
            .with("revision", version.revision())
            .with("deleted", version.entry().isEmpty());
    version
        .entry()
        .ifPresent(
            entry -> row.with("version", entry.version()).with("bytes", entry.value().size()));
    return withOrigin(row, origins.get(version.revision()));
  }

  private static HttpReply page(String name, List<OutputRow> rows, long next, long oldest) {
    return ResponseJson.object(
        new OutputRow()
            .with(name, rows)
            .with("next", next > 0 ? next : null)
            .with("oldest_revision", oldest));
  }

  /** Lists the revisions that changed keys with a prefix. */
  static void changes(ApiRequest request) {
    Parameters parameters = request.parameters();
    OriginFilter filter = filter(parameters);
    long from = parameters.number("revision");
    int limit = parameters.limit();
    request.work(
        store -> {
          Metastore typed = store.typed();
          Keys keys = Keys.prefix(request.key());
          PrefixChanges found =
              PrefixChanges.read(
                  typed,
                  request.key(),
                  filter.start(typed, from),
                  filter.candidates(limit),
                  store::keep);
          var page =
              filter.select(
                  typed,
                  keys,
                  found.changes(),
                  PrefixChanges.Change::revision,
                  found.next(),
                  limit);
          var rows = Lists.transform(page.changes(), each -> row(each, page.origins()));
          return page("changes", rows, page.next(), found.oldestRevision());
        });
  }

  private static OutputRow row(PrefixChanges.Change change, Map<Long, RevisionOrigin> origins) {
    OutputRow row =
        new OutputRow()
            .with("revision", change.revision())
            .with("puts", change.puts())
            .with("deletes", change.deletes())
            .with("key", change.firstKey());
    return withOrigin(row, origins.get(change.revision()));
  }

  private static OriginFilter filter(Parameters parameters) {
    parameters.only("revision", "limit", "user", "since", "until", "zone");
    return new OriginFilter(
        parameters.hasAny("user") ? Optional.of(parameters.text("user")) : Optional.empty(),
        parameters.time("since").map(TypedTime::instant),
        parameters.time("until").map(TypedTime::instant));
  }

  /** Adds the fields of an origin, if it is known. */
  static OutputRow withOrigin(OutputRow row, @Nullable RevisionOrigin origin) {
    if (origin == null) {
      return row;
    }
    long lease = origin.expiredLease();
    return row.with("time", origin.time())
        .with("user", origin.user().orElse(null))
        .with("expired_lease", lease == 0 ? null : ResponseJson.id(lease));
  }

  /** Finds the revision that the store had at a time. */
  static void revision(ApiRequest request) {
    Parameters parameters = request.parameters().only("at", "zone");
    parameters.require("at", "a time such as 2026-12-22T14:05:00Z");
    TypedTime at = parameters.time("at").orElseThrow();
    request.work(
        store ->
            ResponseJson.object(
                new OutputRow()
                    .with("revision", store.typed().revisionAt(at.instant()))
                    .with("time", at.instant())
                    .with("assumed_zone", at.zoneAssumed() ? at.time().getZone().getId() : null)));
  }
}
