package io.metastore.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Metastore;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** Test that the port of an embedded store keeps foreign web pages out, and no other program. */
final class WebPagesTest {
  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());

  private int status(String host, String headers) throws IOException {
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      String request = "GET /kv/a HTTP/1.1\r\nhost: " + host + "\r\n" + headers + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      String start = new String(socket.getInputStream().readNBytes(12), US_ASCII);
      return Integer.parseInt(start.substring("HTTP/1.1 ".length()));
    }
  }

  @Test
  void onlyBrowsersNeedTheOwnOriginAndAKnownName() throws IOException {
    try (Metastore store = Patient.inMemory().servingClients(address).open()) {
      store.put("a", "secret");
      String browser = "user-agent: Mozilla/5.0";
      assertEquals(403, status("localhost", browser + "\r\norigin: http://page.example"));
      assertEquals(421, status("page.example", browser));
      assertEquals(200, status("localhost", browser));
      assertEquals(200, status("any.example", "user-agent: curl\r\nx-forwarded-for: 192.0.2.1"));
    }
  }
}
