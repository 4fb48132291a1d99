package io.metastore.core.compact;

import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.origin.OriginReader;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Finds old revisions by the times that the store has recorded for them.
 *
 * <p>Those times come from wall clocks, which may jump. So the search reads no clock, and walks
 * back from the newest revision in steps. A gap between two revisions counts as one step, however
 * long the gap is. Thread-safe.
 */
public final class RecordedAges implements PeriodicCompaction.Past {
  private final Supplier<PublishedView> views;
  private final long sinceMicros;

  /** Creates a search in the newest published views, which it closes. */
  public RecordedAges(Supplier<PublishedView> views) {
    this(views, 0);
  }

  /** Creates a search that finds no revision from before a time, in microseconds since 1970. */
  public RecordedAges(Supplier<PublishedView> views, long sinceMicros) {
    this.views = views;
    this.sinceMicros = sinceMicros;
  }

  @Override
  public OptionalLong revisionBefore(int steps, Duration step) {
    long stepMicros = Math.max(1, TimeUnit.MICROSECONDS.convert(step));
    try (PublishedView view = views.get()) {
      OriginReader origins = new OriginReader(view);
      long revision = view.revisionToRead();
      for (int i = 0; i < steps && origins.timeMicros(revision) > stepMicros; i++) {
        revision = origins.firstAfter(origins.timeMicros(revision) - stepMicros) - 1;
      }
      boolean found = origins.timeMicros(revision) > Math.max(stepMicros, sinceMicros);
      return found && revision > view.compactedRevision()
          ? OptionalLong.of(revision)
          : OptionalLong.empty();
    }
  }
}
