package io.metastore.core.reply;

/** Client that takes one reply. Any thread may call the methods, which must not block. */
@FunctionalInterface
public interface ReplyReader {
  /** Reader inside this process. Only its requests for the next piece count as progress. */
  ReplyReader LOCAL = () -> true;

  /**
   * Returns true if the client has taken no byte since the last call, about a second ago. A wait
   * that the member has caused does not count.
   */
  boolean isStuck();
}
