package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.raft.address.PeerLocator;
import io.metastore.raft.options.MemberOptions;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TlsChoiceTest {
  private static final List<URI> PLAIN = List.of(URI.create("http://a:1"));
  private final TlsChoice choice = new TlsChoice();

  @Test
  void onlyAnAnnouncementTurnsTlsOffForAMemberWithTls() {
    choice.advertise(List.of(URI.create("https://own:1")));
    choice.failed("a:1", Misfits.noTls());
    assertTrue(choice.isUsedAt("a:1"));
    choice.announce("a:1", PLAIN);
    assertFalse(choice.isUsedAt("a:1"));
    assertTrue(choice.isUsedAt("b:1"));
  }

  @Test
  void aMemberWithoutTlsFollowsTheOtherPort() {
    choice.advertise(PLAIN);
    choice.failed("b:1", new ProtocolException(Misfits.USES_TLS));
    assertTrue(choice.isUsedAt("b:1"));
    choice.failed("b:1", Misfits.noTls());
    assertFalse(choice.isUsedAt("b:1"));
  }

  @Test
  void aPortInTheClearDemandsNoCertificate() {
    Path any = Path.of("any");
    TlsOptions mutual =
        TlsOptions.of(new KeyFiles(any, any), TrustOptions.of(TrustOptions.Verified.BOTH, any));
    assertFalse(
        MemberOptions.of("a", any, new InetSocketAddress(0), PLAIN, List.of())
            .withPeerTls(mutual)
            .demandsCertificates());
  }

  @Test
  void onlyAnAnnouncementAtTheOwnPortTurnsTlsOff() throws Exception {
    LocalPeer own = LocalPeer.unsecured(new Greeting(7, 1));
    own.routes().advertise(List.of(URI.create("https://own:1")));
    var members = new PeerLocator.Members(List::of, member -> Optional.of("a:1"), Set.of());
    PeerLocator locator = new PeerLocator(own, members, Duration.ZERO);
    Handshake empty =
        new Handshake() {
          @Override
          public byte[] question(long member) {
            return new byte[0];
          }

          @Override
          public void answered(long member, byte[] answer) {}
        };
    PeerResponse answer = PeerResponse.newBuilder().addPeerUrls("http://a:1").build();
    locator.announcing(empty).answered(2, answer.toByteArray());
    assertTrue(own.routes().tls().isUsedAt("a:1"));

    PeerRequest question = PeerRequest.newBuilder().addPeerUrls("http://a:1").build();
    var _ = locator.introduced(2, question, new byte[0]);
    assertFalse(own.routes().tls().isUsedAt("a:1"));
  }
}
