package io.metastore.bench.http2;

import java.nio.ByteBuffer;
import java.util.List;

/** Connection to a server, shared by all requests and streams in flight on it. Thread-safe. */
public interface Connection extends Requester, AutoCloseable {
  /**
   * Starts a call with a stream of messages in each direction. The end of the stream, by the server
   * or with the connection, is an error for the receiver.
   */
  Stream open(EtcdMethod method, Receiver receiver);

  /** Sends one request, whose answer is passed on in pieces as it arrives, and returns at once. */
  void fetch(EtcdMethod method, byte[] message, LargeReply reply);

  /** Returns a requester that opens another connection to the same server for each request. */
  Requester reconnecting();

  /** Closes the connection; requests and streams in flight fail. */
  @Override
  void close();

  /** Client's side of a stream. Thread-safe. */
  interface Stream {
    /** Sends encoded messages, in order. Has no effect after the end of the stream. */
    void send(List<byte[]> messages);
  }

  /** Receiver of an answer of any size, called on the connection's event loop. */
  interface LargeReply {
    /** Receives the next bytes of the encoded answer; they are valid until this method returns. */
    void onPiece(ByteBuffer piece);

    /** Receives the end of a complete answer. */
    void onEnd();

    /** Receives a failure in place of the end. */
    void onError(String text);
  }

  /** Receiver of the server's messages on a stream, called on the connection's event loop. */
  interface Receiver {
    /** Receives an encoded message; its bytes are valid until this method returns. */
    void onMessage(byte[] buffer, int offset, int length);

    /** Receives the end of the stream, once. */
    void onError(String text);
  }
}
