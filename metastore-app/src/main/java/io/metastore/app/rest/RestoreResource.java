package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.app.http.HttpReply;
import io.metastore.protocol.history.BatchedWrites.Written;
import io.metastore.protocol.history.PastKeys;
import io.metastore.protocol.history.Restoration;
import io.metastore.protocol.history.RestoreSample;
import io.metastore.tools.terminal.OutputRow;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Resource {@code /restore/{key}}: GET previews the way back to a revision, and POST takes it. */
final class RestoreResource {
  private RestoreResource() {}

  /** Reads the parameters at once, and returns the step that needs the store. */
  private static Function<CallerStore, Restoration> plan(
      ApiRequest request, Parameters parameters) {
    parameters.require("revision", "the revision to go back to");
    Keys keys = parameters.flag("prefix") ? Keys.prefix(request.key()) : Keys.one(request.oneKey());
    long revision = parameters.number("revision");
    long base = parameters.number("base");
    boolean keepNew = parameters.flag("keep_new");
    boolean leased = parameters.flag("leased");
    return store -> {
      PastKeys past = PastKeys.inHistory(store.typed(), revision);
      return base > 0
          ? new Restoration(keys, past, base, keepNew, leased)
          : Restoration.of(store.typed(), keys, past).with(keepNew, leased);
    };
  }

  /** Answers GET. */
  static void preview(ApiRequest request) {
    Parameters parameters =
        request.parameters().only("revision", "prefix", "keep_new", "leased", "limit");
    Function<CallerStore, Restoration> plan = plan(request, parameters);
    int limit = parameters.limit();
    request.work(store -> preview(store, plan.apply(store), limit));
  }

  private static HttpReply preview(CallerStore store, Restoration plan, int limit) {
    RestoreSample<OutputRow> shown = new RestoreSample<>(limit, step -> row(store, step));
    Restoration.Preview preview;
    try {
      preview = plan.preview(store.typed(), shown::add);
    } catch (MetastoreException e) {
      throw ProblemException.of(e, remedy(e));
    }
    return ResponseJson.object(
        new OutputRow()
            .with("base", plan.base())
            .with("create", preview.created())
            .with("update", preview.updated())
            .with("delete", preview.deleted())
            .with("keep_new", preview.keptNew())
            .with("skip_leased", preview.skippedLeased())
            .with("lose_lease", preview.losingLease())
            .with("transactions", preview.transactions())
            .with("keys", shown.steps()));
  }

  private static OutputRow row(CallerStore store, Restoration.KeyStep step) {
    return new OutputRow()
        .with("key", store.keep(step.difference().key()))
        .with("effect", step.effect().name().toLowerCase(Locale.ROOT));
  }

  /** Answers POST. */
  static void apply(ApiRequest request) {
    Parameters parameters =
        request.parameters().only("revision", "prefix", "keep_new", "leased", "base", "all");
    parameters.requireAllIfEmpty(request.name());
    Function<CallerStore, Restoration> plan = plan(request, parameters);
    request.restores(parameters.number("revision"));
    request.work(store -> restore(store.typed(), plan.apply(store)));
  }

  private static HttpReply restore(Metastore store, Restoration plan) {
    AtomicLong done = new AtomicLong();
    Written written;
    try {
      written = plan.apply(store, done::set);
    } catch (MetastoreException e) {
      boolean undoable = e.code() != ErrorCode.COMPACTED || plan.isUndoable(store);
      throw ProblemException.of(
          e, state(plan, done.get(), e instanceof UnknownOutcomeException, undoable) + remedy(e));
    }
    if (!written.conflicts().isEmpty()) {
      ByteString key = ByteString.copyFrom(written.conflicts().getFirst().asByteBuffer());
      throw ProblemException.conflict(
          "the key %s has changed since the preview%s. Preview again"
              .formatted(RequestedKeys.encode(key), state(plan, written.written(), false, true)));
    }
    return ResponseJson.object(
        new OutputRow()
            .with("restored", written.written())
            .with("transactions", written.transactions())
            .with("revision", written.revision()));
  }

  private static String remedy(MetastoreException e) {
    return e.code() == ErrorCode.COMPACTED ? "; " + PastKeys.FROM_BACKUP : "";
  }

  /** Says what a restore that has stopped has written, and how to undo that. */
  private static String state(Restoration plan, long done, boolean unknown, boolean undoable) {
    if (done == 0 && !unknown) {
      return "; nothing was written";
    }
    return "; keys restored so far: "
        + done
        + (unknown ? ", and perhaps those of one more transaction" : "")
        + (undoable
            ? ". A restore with revision="
                + plan.base()
                + (plan.includesLeased() ? "&leased" : "")
                + " undoes it"
            : ". Revision " + plan.base() + " is compacted too, so only a backup can undo it");
  }
}
