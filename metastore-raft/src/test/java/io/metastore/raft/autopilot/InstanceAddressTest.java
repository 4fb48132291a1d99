package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InstanceAddressTest {
  private static final byte[] DEBIAN = {127, 0, 1, 1};

  /** An address of this machine in its network stands for that of the host {@code other}. */
  @ParameterizedTest
  @CsvSource({
    "own, other, true",
    "own, own, false",
    "own, alias, false",
    "localhost, other, false",
    "app.localhost, other, false",
    "127.0.1.1, other, false",
  })
  void aNameOfLoopbackIsServedInTheNetworkOnlyForOtherMachines(
      String own, String second, boolean inNetwork) throws IOException {
    Optional<InetAddress> outer =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(ip -> ip instanceof Inet4Address && !ip.isLoopbackAddress())
            .findFirst();
    assumeTrue(outer.isPresent(), "this machine is in no network");
    var listen = new InetSocketAddress(InetAddress.getByAddress(own, DEBIAN), 0);
    Resolver hosts = host -> List.of(host.equals("other") ? outer.get() : listen.getAddress());
    AutoCluster settings = AutoCluster.of("t", List.of(own + ":1", second + ":2"));
    assertEquals(
        inNetwork ? List.of(listen, new InetSocketAddress(outer.get(), 0)) : List.of(listen),
        InstanceAddress.sockets(listen, settings, hosts));
  }

  @Test
  void loopbackDoesNotCountForANameWithAnotherAddress() throws IOException {
    var both = List.of(InetAddress.getByAddress(DEBIAN), InetAddress.getByName("192.0.2.1"));
    assertEquals(
        List.of(new HostPort("192.0.2.1", 1)),
        InstanceAddress.resolve(AutoCluster.of("t", List.of("own:1")), host -> both));
  }
}
