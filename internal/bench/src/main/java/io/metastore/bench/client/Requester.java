package io.metastore.bench.client;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Sender of requests: a connection, or a stream. Thread-safe. */
public interface Requester {
  /**
   * Sends one request and returns at once.
   *
   * @param message the encoded request, which the caller must not change afterwards
   * @param reply receiver of the answer, called on a connection's event loop or, if the call fails
   *     at once, on the caller's thread
   */
  void send(EtcdMethod method, byte[] message, Reply reply);

  /** Sends one request. If it fails, the future has an {@link IOException} with the text. */
  default CompletableFuture<byte[]> ask(EtcdMethod method, byte[] message) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    send(
        method,
        message,
        new Reply() {
          @Override
          public void onMessage(byte[] received) {
            answer.complete(received);
          }

          @Override
          public void onError(String text) {
            answer.completeExceptionally(new IOException(text));
          }
        });
    return answer;
  }

  /** Returns a requester that gives each request to the next of some, as etcd's Go client does. */
  static Requester inTurns(List<? extends Requester> requesters) {
    AtomicLong turn = new AtomicLong();
    return (method, message, reply) ->
        requesters
            .get(Math.floorMod(turn.getAndIncrement(), requesters.size()))
            .send(method, message, reply);
  }

  /** Receiver of the answer to a request. One of its methods is called, once. */
  interface Reply {
    /** Receives the encoded response, which it may keep. */
    void onMessage(byte[] message);

    /** Receives a failure, as a text to count it by. */
    void onError(String text);
  }
}
