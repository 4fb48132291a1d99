package io.metastore.support.watch;

import io.metastore.support.model.Command.Watch;
import io.metastore.support.model.KeyChange;
import java.util.List;

/**
 * Record of all responses to one watch, over all the streams that it had one after another.
 *
 * @param asked the request: which events, from which revision on
 * @param parts the responses of each stream; at least one stream
 */
public record RecordedWatch(Watch asked, List<Part> parts) {
  /**
   * Responses of one stream.
   *
   * @param from the start revision of the watch on this stream
   * @param responses in order of arrival, without those that only confirm a request
   */
  public record Part(long from, List<Response> responses) {
    /** Copies the list. */
    public Part {
      responses = List.copyOf(responses);
    }
  }

  /**
   * Response to a watch. Without events it is a bookmark, which is a progress notification.
   *
   * @param revision the revision in its header
   * @param fragment whether another part of the same response follows
   */
  public record Response(long revision, List<KeyChange> events, boolean fragment) {
    /** Copies the list. */
    public Response {
      events = List.copyOf(events);
    }

    /** Returns whether this is a progress notification. */
    public boolean isBookmark() {
      return events.isEmpty();
    }
  }

  /** Copies the list, and checks that the first stream begins at the requested revision. */
  public RecordedWatch {
    parts = List.copyOf(parts);
    if (parts.isEmpty() || parts.getFirst().from() != asked.from()) {
      throw new IllegalArgumentException(
          "the first stream does not begin at the revision of " + asked);
    }
  }
}
