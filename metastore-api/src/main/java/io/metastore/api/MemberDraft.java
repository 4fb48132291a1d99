package io.metastore.api;

import io.metastore.api.OpenOptions.Elections;
import io.metastore.api.OpenOptions.Member;
import io.metastore.api.OpenOptions.Tls;
import io.metastore.api.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Components of a {@link Member} while some of them change. A new draft is that of a member that is
 * alone. Belongs to one thread.
 */
final class MemberDraft {
  private String name = "embedded";
  private URI peerUrl = URI.create("http://127.0.0.1:2380");
  private Map<String, List<URI>> initialCluster = Map.of(name, List.of(peerUrl));
  private String clusterToken = name;
  InetSocketAddress peerListen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  Elections elections = Elections.DEFAULT;
  @Nullable Tls tls;
  String peerTransport = "builtin";
  Bootstrap bootstrap = new Bootstrap.Found();

  /** Returns one of the listed members, which listens at its peer URL. */
  static Member listed(String name, Map<String, URI> initialCluster, String clusterToken) {
    URI own = initialCluster.get(name);
    if (own == null) {
      throw new IllegalArgumentException(
          name + " is not in the initial cluster " + initialCluster.keySet());
    }
    Map<String, List<URI>> urls = new HashMap<>();
    initialCluster.forEach((member, url) -> urls.put(member, List.of(url)));
    MemberDraft draft = new MemberDraft();
    draft.identity(name, own, urls, clusterToken);
    return draft.member();
  }

  /** Names the member, which then listens at its peer URL. */
  void identity(String ownName, URI url, Map<String, List<URI>> founders, String token) {
    HostPort listen = HostPort.of(url);
    name = ownName;
    peerUrl = url;
    peerListen = new InetSocketAddress(listen.host(), listen.port());
    initialCluster = founders;
    clusterToken = token;
  }

  /** Returns a changed copy of a member. */
  static Member edit(Member member, Consumer<MemberDraft> change) {
    MemberDraft draft = new MemberDraft();
    draft.name = member.name();
    draft.peerUrl = member.peerUrl();
    draft.peerListen = member.peerListen();
    draft.initialCluster = member.initialCluster();
    draft.clusterToken = member.clusterToken();
    draft.elections = member.elections();
    draft.tls = member.tls().orElse(null);
    draft.peerTransport = member.peerTransport();
    draft.bootstrap = member.bootstrap();
    change.accept(draft);
    return draft.member();
  }

  /** Returns the member, which checks it. */
  Member member() {
    return new Member(
        name,
        peerUrl,
        peerListen,
        initialCluster,
        clusterToken,
        elections,
        Optional.ofNullable(tls),
        peerTransport,
        bootstrap);
  }
}
