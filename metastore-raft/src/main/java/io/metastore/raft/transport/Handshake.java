package io.metastore.raft.transport;

import java.io.IOException;

/**
 * First {@linkplain RequestKind#QUESTION question} on each connection that this member opens. No
 * other request is sent before its answer is accepted. Called by the thread that connects.
 */
public interface Handshake {
  /** Returns the question to a member. */
  byte[] question(long member) throws IOException;

  /**
   * Receives the answer.
   *
   * @throws IOException if the connection must not be used
   */
  void answered(long member, byte[] answer) throws IOException;
}
