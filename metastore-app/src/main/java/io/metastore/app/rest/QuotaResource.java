package io.metastore.app.rest;

import io.metastore.api.Bytes;
import io.metastore.api.PrefixQuota;
import io.metastore.app.http.HttpReply;
import io.metastore.tools.quota.QuotaChange;
import io.metastore.tools.quota.QuotaFields;
import java.util.function.Supplier;

/** Resources {@code /quotas} and {@code /quotas/{prefix}}. */
final class QuotaResource {
  private QuotaResource() {}

  /** Lists the quotas that concern the client, with their use. */
  static void list(ApiRequest request) {
    request.parameters().only();
    request.work(store -> ResponseJson.list(store.typed().admin().quotas(), QuotaFields::of));
  }

  /** Sets the given limits of a prefix. */
  static void set(ApiRequest request) {
    Parameters parameters = request.parameters().only("bytes", "keys");
    String bytes = parameters.hasAny("bytes") ? parameters.text("bytes") : null;
    String keys = parameters.hasAny("keys") ? parameters.text("keys") : null;
    QuotaChange change = checked(() -> new QuotaChange(request.key(), bytes, keys, "parameter "));
    request.work(
        store -> ResponseJson.object(QuotaFields.of(change.applyTo(store.typed().admin()))));
  }

  /** Removes the quota of a prefix. */
  static void remove(ApiRequest request) {
    request.parameters().only();
    Bytes prefix = checked(() -> PrefixQuota.of(request.key())).prefix();
    request.work(
        store ->
            store.typed().admin().removeQuota(prefix)
                ? HttpReply.empty(204)
                : ProblemException.notFound("this prefix has no quota; /quotas lists them")
                    .reply());
  }

  private static <T> T checked(Supplier<T> parse) {
    try {
      return parse.get();
    } catch (IllegalArgumentException e) {
      throw ProblemException.invalid(String.valueOf(e.getMessage()));
    }
  }
}
