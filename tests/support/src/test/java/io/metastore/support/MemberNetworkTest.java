package io.metastore.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf(value = "hasTheLoopbackRange", disabledReason = "as on macOS, only 127.0.0.1 is local")
class MemberNetworkTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");

  private final Map<String, EchoServer> members = new LinkedHashMap<>();
  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private MemberNetwork network;

  static boolean hasTheLoopbackRange() throws IOException {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress("127.88.1.2", 0));
      return true;
    } catch (BindException e) {
      return false;
    }
  }

  @BeforeEach
  void open() throws IOException {
    for (String name : MEMBERS) {
      EchoServer member = EchoServer.start();
      members.put(name, member);
      ports.put(name, member.address().getPort());
    }
    network = MemberNetwork.open(ports);
  }

  @AfterEach
  void close() throws IOException {
    network.close();
    for (EchoServer member : members.values()) {
      member.close();
    }
  }

  /** Returns whether a member gets an echo from another by the name and address that it knows. */
  private boolean reaches(String from, String to) throws IOException {
    String[] authority = network.authority(to).split(":", -1);
    String address =
        network
            .hosts(from)
            .lines()
            .map(line -> line.split(" ", -1))
            .filter(line -> line[1].equals(authority[0]))
            .map(line -> line[0])
            .findFirst()
            .orElseThrow();
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(
              InetAddress.getByAddress(bytes(address)), Integer.parseInt(authority[1])));
      socket.getOutputStream().write(7);
      return socket.getInputStream().read() == 7;
    } catch (IOException e) {
      return false;
    }
  }

  private static byte[] bytes(String address) {
    byte[] bytes = new byte[4];
    String[] parts = Pattern.compile("\\.").split(address, -1);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) Integer.parseInt(parts[i]);
    }
    return bytes;
  }

  private String reached() throws IOException {
    StringBuilder pairs = new StringBuilder();
    for (String from : MEMBERS) {
      for (String to : MEMBERS) {
        pairs.append(reaches(from, to) ? from + to + " " : "");
      }
    }
    return pairs.toString();
  }

  @Test
  void everyMemberReachesEveryMember() throws Exception {
    assertEquals("aa ab ac ba bb bc ca cb cc ", reached());
  }

  @Test
  void oneDirectionIsCutAlone() throws Exception {
    network.link("a", "b").setFault(new LinkFault.Cut());
    assertEquals("aa ac ba bb bc ca cb cc ", reached());
  }

  @Test
  void oneMemberIsCutOffAndBack() throws Exception {
    network.setFaultAround("b", new LinkFault.Cut());
    assertEquals("aa ac bb ca cc ", reached());
    network.heal();
    assertEquals("aa ab ac ba bb bc ca cb cc ", reached());
  }

  @Test
  void groupsAreCutFromOneAnother() throws Exception {
    network.setFaultBetween(List.of("a"), List.of("b"), new LinkFault.Cut());
    assertEquals("aa ac bb bc ca cb cc ", reached());
  }

  @Test
  void aMovedMemberIsReachedByItsNameAlone() throws Exception {
    String before = network.hosts("a");
    Link old = network.link("a", "b");
    network.move("b");
    assertNotEquals(before, network.hosts("a"));
    assertEquals("aa ab ac ba bb bc ca cb cc ", reached());
    network.heal();
    assertSilent(old.address());
  }

  private static void assertSilent(InetSocketAddress address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address);
      socket.setSoTimeout(50);
      socket.getOutputStream().write(7);
      assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
    }
  }
}
