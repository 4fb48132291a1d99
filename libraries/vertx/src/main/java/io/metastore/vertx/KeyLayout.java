package io.metastore.vertx;

/**
 * The keys of a Vert.x cluster. Those below {@code live/} are on the lease of their node.
 *
 * <pre>
 *   live/nodes/NODE                          empty
 *   live/addresses/NODE                      host, port and metadata of the event bus, as JSON
 *   live/consumers/ADDRESS/NODE/SEQUENCE     empty
 *   taken-over/NODE/DEPLOYMENT               empty; on the lease of the node that runs it now
 *   maps/NAME/KEY, sync-maps/NAME/KEY        see ValueCodec
 *   locks/NAME/LEASE
 *   counters/NAME
 * </pre>
 */
final class KeyLayout {
  /** Namespace of all keys. */
  static final String ROOT = "/vertx/";

  static final String LIVE = "live/";
  static final String NODES = LIVE + "nodes/";
  static final String ADDRESSES = LIVE + "addresses/";
  static final String CONSUMERS = LIVE + "consumers/";
  static final String TAKEN_OVER = "taken-over/";
  static final String MAPS = "maps/";
  static final String SYNC_MAPS = "sync-maps/";
  static final String LOCKS = "locks/";
  static final String COUNTERS = "counters/";

  private static final int HEX = 16;
  private static final int ESCAPE_DIGITS = 4;

  private KeyLayout() {}

  /** Returns a text as one part of a key: without slashes, and without loss in UTF-8. */
  static String escape(String text) {
    StringBuilder part = new StringBuilder();
    text.codePoints()
        .forEach(
            point -> {
              if (point == '/' || point == '%' || isLoneSurrogate(point)) {
                part.append("%%%04x".formatted(point));
              } else {
                part.appendCodePoint(point);
              }
            });
    return part.toString();
  }

  /** Reverses {@link #escape}. */
  static String unescape(String part) {
    StringBuilder text = new StringBuilder();
    int from = 0;
    for (int at = part.indexOf('%'); at >= 0; at = part.indexOf('%', from)) {
      text.append(part, from, at);
      from = at + 1 + ESCAPE_DIGITS;
      text.append((char) Integer.parseInt(part, at + 1, from, HEX));
    }
    return text.append(part, from, part.length()).toString();
  }

  /** Returns true for a code point that a string may have, but UTF-8 cannot encode. */
  static boolean isLoneSurrogate(int point) {
    return Character.getType(point) == Character.SURROGATE;
  }
}
