package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.net.Resolver;
import io.metastore.core.tls.AutoCertificate;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections between members on the loopback address, whose names the test resolves. */
@Timeout(60)
final class PeerRoutesTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Resolver NO_NAMES = host -> List.of();

  @TempDir private Path folder;
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable part : open.reversed()) {
      part.close();
    }
  }

  private static LocalPeer member(long id, @Nullable PeerTls tls, Resolver resolver) {
    return LocalPeer.of(new Greeting(7, id), tls, resolver);
  }

  private int listen(LocalPeer own, int... further) throws IOException {
    List<SocketAddress> addresses = new ArrayList<>(List.of(new InetSocketAddress(LOOPBACK, 0)));
    for (int port : further) {
      addresses.add(new InetSocketAddress(LOOPBACK, port));
    }
    PeerListener listener =
        PeerListener.open(
            "test", addresses, own, (from, kind, body) -> CompletableFuture.completedFuture(body));
    open.add(listener);
    return listener.address().getPort();
  }

  /** Returns a connection of which both ends know. */
  private SerialConnection connect(LocalPeer own, long member, String address) throws IOException {
    SerialConnection connection =
        new SerialConnection(new PeerAddress(member, address), own, LONG, LONG);
    open.add(connection);
    var _ = connection.ask(RequestKind.QUESTION, new byte[0]);
    return connection;
  }

  @Test
  void unknownNameIsReplacedWhileItsMemberIsConnected() throws Exception {
    LocalPeer follower = member(1, null, NO_NAMES);
    LocalPeer leader = member(2, null, NO_NAMES);
    String ofFollower = "127.0.0.1:" + listen(follower);
    String ofLeader = "pod:" + listen(leader);
    assertThrows(UnknownHostException.class, () -> connect(follower, 2, ofLeader));

    SerialConnection incoming = connect(leader, 1, ofFollower);
    assertEquals(2, connect(follower, 2, ofLeader).peer().member());
    assertThrows(UnknownHostException.class, () -> connect(follower, 3, ofLeader));
    assertThrows(UnknownHostException.class, () -> connect(follower, 0, ofLeader));
    follower.routes().addMember(2, ofLeader);
    assertEquals(2, connect(follower, 0, ofLeader).peer().member());

    incoming.close();
    Await.until("the address is forgotten", () -> !hasRoute(follower, ofLeader));
  }

  private static boolean hasRoute(LocalPeer own, String address) {
    try {
      var _ = own.routes().next(new PeerAddress(2, address));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void anotherMemberAtTheReplacedAddressIsRefused() throws Exception {
    LocalPeer follower = member(1, null, NO_NAMES);
    connect(member(2, null, NO_NAMES), 1, "127.0.0.1:" + listen(follower));
    String taken = "pod:" + listen(member(3, null, NO_NAMES));
    follower.routes().addMember(2, taken);
    assertThrows(ProtocolException.class, () -> connect(follower, 2, taken));
    assertThrows(ProtocolException.class, () -> connect(follower, 0, taken));
  }

  @Test
  void certificateAtTheReplacedAddressMustHaveTheName() throws Exception {
    PeerTls tls = tls("pod");
    LocalPeer follower = member(1, tls, NO_NAMES);
    LocalPeer leader = member(2, tls, NO_NAMES);
    connect(leader, 1, "127.0.0.1:" + listen(follower));
    int port = listen(leader);
    assertEquals(2, connect(follower, 2, "pod:" + port).peer().member());
    assertThrows(SSLException.class, () -> connect(follower, 2, "other:" + port));
  }

  @Test
  void nextUrlIsTakenAfterAFailureAndKept() throws Exception {
    int second = FreePorts.next();
    listen(member(2, null, NO_NAMES), second);
    String dead = "127.0.0.1:" + FreePorts.next();
    LocalPeer own = member(1, null, NO_NAMES);
    own.routes()
        .addUrls(List.of(URI.create("http://" + dead), URI.create("http://127.0.0.1:" + second)));
    assertThrows(ConnectException.class, () -> connect(own, 2, dead));
    assertEquals(2, connect(own, 2, dead).peer().member());
    assertEquals(2, connect(own, 2, dead).peer().member());
  }

  @Test
  void wildcardIsThisMachine() throws Exception {
    PeerRoutes routes = member(1, null, NO_NAMES).routes();
    assertEquals(
        new InetSocketAddress(LOOPBACK, 1), routes.next(new PeerAddress(2, "0.0.0.0:1")).socket());
  }

  @ParameterizedTest
  @CsvSource({
    "my_store, my_store, true",
    "my_store.app_net, MY_STORE.app_net., true",
    "*.app_net, my_store.app_net, true",
    "store.1.8f3kq, store.1.8f3kq, true",
    "my_store, my_other, false",
    "my-store, my_store, false",
    "*.app_net, a.b.app_net, false",
  })
  void certificateIsCheckedForNamesOfDocker(String certified, String host, boolean valid)
      throws Exception {
    PeerTls tls = tls(certified);
    String address = host + ":" + listen(member(2, tls, NO_NAMES));
    LocalPeer own = member(1, tls, name -> List.of(LOOPBACK));
    if (valid) {
      assertEquals(2, connect(own, 2, address).peer().member());
    } else {
      assertThrows(SSLException.class, () -> connect(own, 2, address));
    }
  }

  @Test
  void nameOfDockerNeedsATrustedAuthority() throws Exception {
    String address = "my_store:" + listen(member(2, tls("my_store"), NO_NAMES));
    LocalPeer own = member(1, tls("my_store"), name -> List.of(LOOPBACK));
    SSLException refused = assertThrows(SSLException.class, () -> connect(own, 2, address));
    String reason = RefusalLog.reason(refused).orElseThrow();
    assertTrue(reason.startsWith("certificate "), reason);
  }

  /** Returns TLS with a new certificate for a host, which is its own authority. */
  private PeerTls tls(String host) throws Exception {
    KeyFiles keys =
        AutoCertificate.in(
            folder.resolve("keys" + open.size()), List.of(host, "127.0.0.1"), Duration.ofDays(99));
    PeerTls tls =
        PeerTls.open(PeerTlsTest.mutual(new TrialCertificates(keys.certificate(), keys, keys)));
    open.add(tls);
    return tls;
  }
}
