package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.BackgroundLoad;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.core.tls.CertificateNames;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.core.tls.TrustOptions.Verified;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Clients that read and write again and again, some on lasting connections, one on new ones. */
final class SteadyCalls implements AutoCloseable {
  private static final ByteString KEY = ByteString.copyFromUtf8("steady");
  private static final long DEADLINE_SECONDS = 300;
  private static final int CALLS_PER_CONNECTION = 10;
  private static final int CALLS_MIN = 100;
  private static final int REFUSALS = 10;

  /** Number of calls before {@link #awaitServed} returns, so that the rate is that of warm JVMs. */
  private static final int CALLS_FIRST = Integer.getInteger("metastore.tls.calls-first", 1);

  /** Number of calls of which one writes, and so needs all members. The others read. */
  private static final int CALLS_PER_PUT = 10;

  /** Each has one call under way, so that the members are busy and not only their clients. */
  private static final int LASTING_CONNECTIONS = 8;

  private final URI url;
  private volatile ChannelCredentials credentials;
  private final TlsCredentials tls;
  private final TaskScope tasks = TaskScope.open("steady-calls");
  // When all connections were served, and the number of calls until then.
  private volatile long servedNanos = System.nanoTime();
  private volatile int servedCalls;
  private final AtomicInteger succeeded = new AtomicInteger();
  private final AtomicInteger lasting = new AtomicInteger();
  // Of the newest connection that was served.
  private volatile @Nullable ChannelCredentials served;
  private final List<String> failures = new CopyOnWriteArrayList<>();

  SteadyCalls(String url, Path authority, KeyFiles client) throws Exception {
    this.url = URI.create(url);
    this.credentials = credentials(authority, client);
    this.tls =
        TlsCredentials.open(
            "test", TlsOptions.of(client, TrustOptions.of(Verified.BOTH, authority)));
    for (int i = 0; i < LASTING_CONNECTIONS; i++) {
      tasks.forkPlatform("lasting", () -> call(Integer.MAX_VALUE));
    }
    tasks.forkPlatform(
        "new",
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            call(CALLS_PER_CONNECTION);
            // A client that is refused would otherwise do nothing but handshakes.
            BackgroundLoad.pause();
          }
        });
  }

  private static ChannelCredentials credentials(Path authority, KeyFiles client)
      throws IOException {
    return TlsChannelCredentials.newBuilder()
        .trustManager(authority.toFile())
        .keyManager(client.certificate().toFile(), client.key().toFile())
        .build();
  }

  /** Uses other files for new connections, and waits for the first of these. */
  void use(Path authority, KeyFiles client) throws IOException {
    ChannelCredentials next = credentials(authority, client);
    credentials = next;
    Await.until("a connection uses the new files", () -> next.equals(served));
  }

  private void call(int count) {
    ChannelCredentials own = credentials;
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort(), own).build();
    try {
      for (int i = 0; i < count && !Thread.currentThread().isInterrupted(); i++) {
        KVGrpc.KVBlockingStub kv =
            KVGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
        if (i % CALLS_PER_PUT == 0) {
          kv.put(PutRequest.newBuilder().setKey(KEY).build());
        } else {
          kv.range(RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build());
        }
        succeeded.incrementAndGet();
        if (i == 0 && count == Integer.MAX_VALUE) {
          lasting.incrementAndGet();
        } else if (i == 0) {
          served = own;
        }
        BackgroundLoad.pause();
      }
    } catch (StatusRuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        failures.add(e.getStatus().getCode() + ": " + e.getCause());
      }
    } finally {
      channel.shutdownNow();
    }
  }

  /** Waits until new connections get a certificate with a name. */
  void awaitServer(String name) {
    Await.until(
        "the server shows the certificate of " + name,
        () -> CertificateNames.commonName(certificate()).equals(Optional.of(name)));
  }

  private X509Certificate certificate() {
    try (SSLSocket socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket(url.getHost(), url.getPort())) {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Checks that every call has succeeded, and prints how many there were. */
  void assertNoneFailed() {
    int enough = servedCalls + CALLS_MIN;
    Await.until("many calls", () -> succeeded.get() > enough || !failures.isEmpty());
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - servedNanos);
    int calls = succeeded.get() - servedCalls;
    System.out.printf("%s: %d calls in %d ms, %d/s%n", url, calls, millis, calls * 1000L / millis);
    assertEquals(List.of(), failures);
  }

  /** Waits until calls are served on every lasting connection, and on a new one. */
  void awaitServed() {
    Await.until(
        "calls are served",
        () ->
            lasting.get() == LASTING_CONNECTIONS
                && served != null
                && succeeded.get() >= CALLS_FIRST);
    servedNanos = System.nanoTime();
    servedCalls = succeeded.get();
  }

  /** Waits until the server refuses this client, on its open connections and on new ones. */
  void awaitRefused() {
    Await.until(
        "no call is served any more",
        () -> {
          int calls = succeeded.get();
          int refused = failures.size() + REFUSALS;
          Await.until("calls are refused", () -> failures.size() >= refused);
          return succeeded.get() == calls;
        });
  }

  @Override
  public void close() {
    tasks.close();
    tls.close();
  }
}
