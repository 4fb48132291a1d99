package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.metastore.api.memory.MemoryPool;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.testkit.Await;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests of a port with a limit of 16 connections, the last two of them reserved for HTTP. */
final class ConnectionGateTest {
  private static final int CONNECTIONS_MAX = 16;
  private static final int GRPC_MAX = 14;

  /** First bytes of an HTTP/2 connection: the preface and empty settings. */
  private static final String HTTP_2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  private static final int NOTHING = -1;

  private final List<Socket> open = new ArrayList<>();
  private ClientPort port;

  @BeforeEach
  void start() throws Exception {
    port = open(ConnectionLimits.defaults());
  }

  private static ClientPort open(ConnectionLimits limits) throws Exception {
    return BarePort.open(limits, CONNECTIONS_MAX, Optional.empty());
  }

  @AfterEach
  void stop() throws Exception {
    for (Socket socket : open) {
      socket.close();
    }
    port.close();
  }

  /** Opens a connection. Returns the first byte of the response. The connection stays open. */
  private int connect(String sent) {
    Socket socket = new Socket();
    open.add(socket);
    try {
      socket.setSoTimeout(20_000);
      socket.connect(port.addresses().getFirst());
      socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
      return socket.getInputStream().read();
    } catch (IOException reset) {
      return NOTHING;
    }
  }

  @Test
  void connectionTooManyIsClosedBeforeItBegins() throws Exception {
    for (int i = 0; i < GRPC_MAX; i++) {
      assertNotEquals(NOTHING, connect(HTTP_2), "connection " + i);
    }
    assertEquals(NOTHING, connect(HTTP_2));
    assertEquals('H', connect("GET / HTTP/1.1\r\nhost: x\r\n\r\n"), "health can be asked for");
    open.getFirst().close();
    open.get(1).close();
    Await.until("a client gets in again", () -> connect(HTTP_2) != NOTHING);
  }

  @Test
  void withoutMemoryOnlyHttpGetsIn() throws Exception {
    port.close();
    MemoryPool memory = MemoryPool.of(30_000);
    ClientPort.Room room = new ClientPort.Room(1000, memory);
    port = BarePort.open(ConnectionLimits.defaults(), room, Optional.empty());
    assertNotEquals(NOTHING, connect(HTTP_2));
    assertNotEquals(NOTHING, connect(HTTP_2));
    assertEquals(NOTHING, connect(HTTP_2));
    assertEquals('H', connect("GET / HTTP/1.1\r\nhost: x\r\n\r\n"), "health can be asked for");
    for (Socket socket : open) {
      socket.close();
    }
    Await.until("the memory is free", () -> memory.bytes() == 0);
    assertNotEquals(NOTHING, connect(HTTP_2));
  }

  @Test
  void aReservedConnectionWithHttp2ServesHealthChecksButNoCalls() throws Exception {
    for (int i = 0; i < GRPC_MAX; i++) {
      assertNotEquals(NOTHING, connect(HTTP_2), "connection " + i);
    }
    Await.until("a health check is in time", this::servesHealthButNoCall);
  }

  /** Returns false if the port has closed the connection, because its request came too late. */
  private boolean servesHealthButNoCall() {
    try (Http2Client client = Http2Client.connect(port.addresses().getFirst().getPort())) {
      assertEquals(200, client.get("/health").status());
      Http2Client.Call call = client.begin("POST", "/a/b", "content-type", "application/grpc");
      assertEquals("REFUSED_STREAM", call.awaitReset());
      client.awaitGoAway();
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  @Test
  void theOldestConnectionWithoutARequestMakesRoom() {
    ConnectionGate gate = new ConnectionGate(CONNECTIONS_MAX, "test");
    List<EmbeddedChannel> waiting = List.of(new EmbeddedChannel(), new EmbeddedChannel());
    waiting.forEach(EmbeddedChannel::freezeTime);
    waiting.forEach(gate::awaitRequest);
    assertEquals(List.of(false, true), waiting.stream().map(EmbeddedChannel::isOpen).toList());
  }

  @Test
  void silentConnectionsAreLimitedToo() throws Exception {
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      Socket silent = new Socket();
      open.add(silent);
      silent.connect(port.addresses().getFirst());
    }
    // The server accepts connections in the order in which they were opened.
    assertEquals(NOTHING, connect("GET / HTTP/1.1\r\nhost: x\r\n\r\n"));
    open.getFirst().close();
    Await.until("one left", () -> connect("GET / HTTP/1.1\r\nhost: x\r\n\r\n") == 'H');
  }

  @Test
  void oneAddressMayHaveALimitOfItsOwn() throws Exception {
    port.close();
    ConnectionLimits defaults = ConnectionLimits.defaults();
    port =
        open(
            new ConnectionLimits(
                defaults.pings(),
                defaults.handshakeMax(),
                defaults.callsMax(),
                defaults.connectionsMax(),
                2,
                defaults.spreading()));
    assertNotEquals(NOTHING, connect(HTTP_2));
    assertNotEquals(NOTHING, connect(HTTP_2));
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      assertEquals(NOTHING, connect(HTTP_2), "and it keeps no place");
    }
    open.getFirst().close();
    Await.until("there is room again", () -> connect(HTTP_2) != NOTHING);
  }
}
