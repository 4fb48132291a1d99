package io.metastore.bench.load;

import io.metastore.bench.client.Connection;
import java.io.IOException;

/**
 * Receiver of the events of one stream, which checks that each watcher gets every event once and in
 * order.
 *
 * <p>The revisions of a watcher's events must increase, so no event comes twice or late. If their
 * number equals that of the acknowledged puts, none is missing. Used by the stream's event loop.
 * Other threads may read the counts when no more events arrive.
 */
final class WatchReader implements Connection.Receiver {
  private static final String DISORDER = "event came twice or out of order";

  private final WatchFleet fleet;
  private final WatchMessage message = new WatchMessage();
  private final long[] revisions;
  private final long[] counts;

  /** Creates a reader for a number of watchers, with ids from 1. */
  WatchReader(WatchFleet fleet, int watchers) {
    this.fleet = fleet;
    this.revisions = new long[watchers];
    this.counts = new long[watchers];
  }

  /** Returns the number of events of the stream's i-th watcher. */
  long count(int i) {
    return counts[i];
  }

  @Override
  public void onMessage(byte[] encoded) {
    long now = System.nanoTime();
    try {
      message.read(encoded);
    } catch (IOException e) {
      fleet.failed("malformed response: " + e.getMessage());
      return;
    }
    if (message.canceled()) {
      fleet.failed("watch canceled: " + message.reason());
    } else if (message.created()) {
      fleet.created();
    } else {
      events(now);
    }
  }

  private void events(long now) {
    int i = (int) message.watchId() - 1;
    if (i < 0 || i >= counts.length) {
      fleet.failed("response to an unknown watch");
      return;
    }
    for (int event = 0; event < message.events(); event++) {
      if (message.revision(event) <= revisions[i]) {
        fleet.failed(DISORDER);
      }
      revisions[i] = message.revision(event);
      if (message.sentNanos(event) != WatchMessage.NO_TIME) {
        fleet.delay(now - message.sentNanos(event));
      }
    }
    counts[i] += message.events();
    fleet.delivered(message, now);
  }

  @Override
  public void onError(String text) {
    fleet.failed("stream: " + text);
  }
}
