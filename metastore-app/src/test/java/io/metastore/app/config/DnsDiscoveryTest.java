package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.support.TestThread;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DnsDiscoveryTest {
  private NameServer server;
  private DnsDiscovery discovery;

  @BeforeEach
  void start() throws IOException {
    server =
        new NameServer(
            Map.of(
                "_etcd-server._tcp.example.org",
                List.of("localhost:2380", "c.invalid:2380", "b.invalid:2390"),
                "_etcd-server-ssl-x._tcp.example.org",
                List.of("a.invalid:1")));
    discovery = new DnsDiscovery("dns://127.0.0.1:" + server.port(), SearchList.NONE);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static List<URI> url(String url) {
    return List.of(URI.create(url));
  }

  @Test
  void recordsAreTheMembers() throws Refusal {
    assertEquals(
        Map.of(
            "m", url("http://localhost:2380"),
            "0", url("http://b.invalid:2390"),
            "1", url("http://c.invalid:2380")),
        discovery.members("example.org", "", "m", url("http://127.0.0.1:2380")));
  }

  @Test
  void nameOfThisMemberMayBeANumber() throws Refusal {
    assertEquals(
        Map.of(
            "0", url("http://localhost:2380"),
            "1", url("http://b.invalid:2390"),
            "2", url("http://c.invalid:2380")),
        discovery.members("example.org", "", "0", url("http://localhost:2380")));
  }

  @Test
  void schemeAndSuffixChooseTheService() throws Refusal {
    assertEquals(
        Map.of("m", url("https://a.invalid:1")),
        discovery.members("example.org", "x", "m", url("https://a.invalid:1")));
  }

  @Test
  void searchDomainsCompleteAShortName() throws Refusal {
    discovery = new DnsDiscovery(discovery.resolver(), SearchList.parse("search a..b test org."));
    assertEquals(
        Map.of("m", url("https://a.invalid:1")),
        discovery.members("example", "x", "m", url("https://a.invalid:1")));
    assertTrue(refusal("other", "http://127.0.0.1:7").endsWith("search domains a..b, test, org."));
  }

  @Test
  void theDotsOfANameDecideTheOrderOfTheSearch() {
    SearchList list =
        SearchList.parse(
            "domain old\r\nsearch\tx . y # z\n;search no\n\noptions rotate ndots:2 ndots:x");
    assertEquals(List.of("a.b.x", "a.b.y", "a.b"), list.candidates("a.b"));
    assertEquals(List.of("a.b.c", "a.b.c.x", "a.b.c.y"), list.candidates("a.b.c"));
    assertEquals(List.of("a."), list.candidates("a."));
  }

  @Test
  void missingRecordsAreRefused() {
    assertEquals(
        "must have a record for this member, http://127.0.0.1:7; those of"
            + " _etcd-server._tcp.example.org are b.invalid:2390, c.invalid:2380, localhost:2380",
        refusal("example.org", "http://127.0.0.1:7"));
    String none = refusal("example.com", "http://127.0.0.1:7");
    assertEquals(
        "cannot be looked up: _etcd-server._tcp.example.com", none.replaceAll(": DNS.*", ""));
  }

  private String refusal(String domain, String own) {
    return assertThrows(Refusal.class, () -> discovery.members(domain, "", "m", url(own))).reason();
  }

  /** Name server with SRV records for a few services. */
  private static final class NameServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final int NO_SUCH_NAME = 3;
    private static final int SRV = 33;

    private final Map<String, List<String>> services;
    private final DatagramSocket socket;

    NameServer(Map<String, List<String>> services) throws IOException {
      this.services = services;
      this.socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      TestThread.start(this::run);
    }

    int port() {
      return socket.getLocalPort();
    }

    private void run() {
      try {
        while (true) {
          DatagramPacket packet = new DatagramPacket(new byte[512], 512);
          socket.receive(packet);
          byte[] answer = answer(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
          socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
        }
      } catch (IOException e) {
        // The test has ended.
      }
    }

    private byte[] answer(ByteBuffer query) throws IOException {
      short id = query.getShort();
      query.position(HEADER_BYTES);
      StringBuilder name = new StringBuilder();
      for (int length = query.get(); length > 0; length = query.get()) {
        byte[] label = new byte[length];
        query.get(label);
        name.append(name.isEmpty() ? "" : ".").append(new String(label, StandardCharsets.US_ASCII));
      }
      int questionEnd = query.position() + 2 * Short.BYTES;
      List<String> targets = services.getOrDefault(name.toString(), List.of());
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(bytes);
      out.writeShort(id);
      out.writeShort(0x8580 | (targets.isEmpty() ? NO_SUCH_NAME : 0));
      out.writeShort(1);
      out.writeShort(targets.size());
      out.writeInt(0);
      byte[] question = new byte[questionEnd - HEADER_BYTES];
      query.get(HEADER_BYTES, question);
      out.write(question);
      for (String target : targets) {
        int colon = target.indexOf(':');
        byte[] host = encoded(target.substring(0, colon));
        out.writeShort(0xc000 | HEADER_BYTES); // the name in the question
        out.writeShort(SRV);
        out.writeShort(1);
        out.writeInt(60);
        out.writeShort(3 * Short.BYTES + host.length);
        out.writeShort(0);
        out.writeShort(0);
        out.writeShort(Integer.parseInt(target.substring(colon + 1)));
        out.write(host);
      }
      return bytes.toByteArray();
    }

    private static byte[] encoded(String host) throws IOException {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (String label : host.split("\\.", -1)) {
        bytes.write(label.length());
        bytes.write(label.getBytes(StandardCharsets.US_ASCII));
      }
      bytes.write(0);
      return bytes.toByteArray();
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
