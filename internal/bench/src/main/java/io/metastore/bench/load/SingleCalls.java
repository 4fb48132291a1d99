package io.metastore.bench.load;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.bench.client.Requester;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Requests outside a load, for whose answers the caller waits. */
public final class SingleCalls {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  private SingleCalls() {}

  /** Returns the server's newest revision. */
  public static long revision(Requester requester) throws IOException, InterruptedException {
    byte[] request =
        RangeRequest.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(new byte[1]))
            .setCountOnly(true)
            .build()
            .toByteArray();
    return RangeResponse.parseFrom(await(send(requester, EtcdMethod.RANGE, request)))
        .getHeader()
        .getRevision();
  }

  /** Sends a request. The future fails with an {@link IOException} if the request does. */
  public static CompletableFuture<byte[]> send(
      Requester requester, EtcdMethod method, byte[] request) {
    return requester
        .ask(method, request)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    new IOException(method.path() + " failed: " + failure.getMessage())));
  }

  /** Waits for an answer for up to ten seconds. */
  public static byte[] await(CompletableFuture<byte[]> answer)
      throws IOException, InterruptedException {
    return await(answer, ANSWER_MAX);
  }

  /** Waits for an answer for up to the given time. */
  static byte[] await(CompletableFuture<byte[]> answer, Duration timeout)
      throws IOException, InterruptedException {
    try {
      return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + timeout.toSeconds() + " s", e);
    }
  }
}
