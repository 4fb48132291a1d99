package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RevisionOrigin;
import io.metastore.protocol.history.KeyHistory;
import io.metastore.protocol.history.OriginFilter;
import io.metastore.protocol.history.PrefixChanges;
import io.metastore.protocol.history.TypedTime;
import java.io.IOException;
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
          return ResponseJson.object(
              json -> {
                ResponseJson.objects(
                    json,
                    "versions",
                    page.changes(),
                    (out, each) -> write(out, each, page.origins()));
                ends(json, page.next(), history.oldestRevision());
              });
        });
  }

  private static void write(
      JsonGenerator json, KeyHistory.Version version, Map<Long, RevisionOrigin> origins)
      throws IOException {
    json.writeNumberField("revision", version.revision());
    json.writeBooleanField("deleted", version.entry().isEmpty());
    if (version.entry().isPresent()) {
      KeyValue entry = version.entry().get();
      json.writeNumberField("version", entry.version());
      json.writeNumberField("bytes", entry.value().size());
    }
    origin(json, origins.get(version.revision()));
  }

  private static void ends(JsonGenerator json, long next, long oldest) throws IOException {
    if (next > 0) {
      json.writeNumberField("next", next);
    }
    json.writeNumberField("oldest_revision", oldest);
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
          return ResponseJson.object(
              json -> {
                ResponseJson.objects(
                    json,
                    "changes",
                    page.changes(),
                    (out, each) -> write(out, each, page.origins()));
                ends(json, page.next(), found.oldestRevision());
              });
        });
  }

  private static void write(
      JsonGenerator json, PrefixChanges.Change change, Map<Long, RevisionOrigin> origins)
      throws IOException {
    json.writeNumberField("revision", change.revision());
    json.writeNumberField("puts", change.puts());
    json.writeNumberField("deletes", change.deletes());
    ResponseJson.bytes(json, "key", change.firstKey());
    origin(json, origins.get(change.revision()));
  }

  private static OriginFilter filter(Parameters parameters) {
    parameters.only("revision", "limit", "user", "since", "until", "zone");
    return new OriginFilter(
        parameters.hasAny("user") ? Optional.of(parameters.text("user")) : Optional.empty(),
        parameters.time("since").map(TypedTime::instant),
        parameters.time("until").map(TypedTime::instant));
  }

  /** Writes the fields of an origin, if it is known. */
  static void origin(JsonGenerator json, @Nullable RevisionOrigin origin) throws IOException {
    if (origin == null) {
      return;
    }
    json.writeStringField("time", origin.time().toString());
    if (origin.user().isPresent()) {
      json.writeStringField("user", origin.user().get());
    }
    if (origin.expiredLease() != 0) {
      json.writeStringField("expired_lease", ResponseJson.id(origin.expiredLease()));
    }
  }

  /** Finds the revision that the store had at a time. */
  static void revision(ApiRequest request) {
    Parameters parameters = request.parameters().only("at", "zone");
    parameters.require("at", "a time such as 2026-12-22T14:05:00Z");
    TypedTime at = parameters.time("at").orElseThrow();
    request.work(
        store -> {
          long revision = store.typed().revisionAt(at.instant());
          return ResponseJson.object(
              json -> {
                json.writeNumberField("revision", revision);
                json.writeStringField("time", at.instant().toString());
                if (at.zoneAssumed()) {
                  json.writeStringField("assumed_zone", at.time().getZone().getId());
                }
              });
        });
  }
}
