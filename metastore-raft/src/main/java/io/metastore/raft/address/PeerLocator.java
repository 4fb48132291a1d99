package io.metastore.raft.address;

import static java.util.Objects.requireNonNull;

import io.metastore.api.net.Urls;
import io.metastore.core.message.AddressQuestion;
import io.metastore.core.message.MemberAddress;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.Handshake;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerAnswers;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds members that are not at their listed addresses, without a leader (ADR 29).
 *
 * <p>Both ends of each connection announce their peer URLs. So two members find each other if one
 * of them knows the other's address. A member that still misses another one <em>searches</em>: it
 * asks at each address that it knows, and then at the addresses in the answers. Only what a member
 * says about itself becomes a route.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class PeerLocator {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLocator.class);

  /** Each start takes this much longer if the address of a member drops packets. */
  private static final Duration START_TIMEOUT = Duration.ofMillis(500);

  /** Longest pause between two searches. A member that is down is missed for a long time. */
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  /** Each attempt takes another route, and a host often has an IPv4 and an IPv6 address. */
  private static final int PROBE_ATTEMPTS = 2;

  /**
   * Members as this one knows them.
   *
   * @param others returns the other voters and learners
   * @param address returns the listed address of any member
   * @param seeds addresses in this member's options
   */
  public record Members(
      Supplier<List<PeerAddress>> others,
      LongFunction<Optional<String>> address,
      Set<String> seeds) {}

  private final LocalPeer own;
  private final Members members;
  private final Duration timeout;

  /**
   * Creates the locator of a member.
   *
   * @param own its end of connections, without a handshake
   * @param timeout for a connection, and then for an answer
   */
  public PeerLocator(LocalPeer own, Members members, Duration timeout) {
    this.own = own;
    this.members = members;
    this.timeout = timeout;
  }

  /** Returns a handshake that also exchanges the peer URLs. */
  public Handshake announcing(Handshake introduction) {
    return new Handshake() {
      @Override
      public byte[] question(long member) throws IOException {
        return PeerRequest.newBuilder()
            .mergeFrom(introduction.question(member))
            .addAllPeerUrls(ownUrls())
            .build()
            .toByteArray();
      }

      @Override
      public void answered(long member, byte[] answer) throws IOException {
        introduction.answered(member, answer);
        heard(member, PeerResponse.parseFrom(answer).getPeerUrlsList(), /* atOwnPort= */ false);
      }
    };
  }

  /** Records the peer URLs in an introduction. Returns the answer with those of this member. */
  public byte[] introduced(long member, PeerRequest question, byte[] answer) throws IOException {
    heard(member, question.getPeerUrlsList(), /* atOwnPort= */ true);
    return PeerResponse.newBuilder()
        .mergeFrom(answer)
        .addAllPeerUrls(ownUrls())
        .build()
        .toByteArray();
  }

  /** Answers an {@link AddressQuestion}. Blocks during a probe. */
  public byte[] answer(long member, PeerRequest question) {
    heard(member, question.getPeerUrlsList(), /* atOwnPort= */ true);
    String probe = question.getAddresses().getProbe();
    PeerResponse.Builder answer =
        PeerResponse.newBuilder()
            .addAllPeerUrls(ownUrls())
            .setNumber(isAddress(probe) && greets(member, probe) ? 1 : 0);
    for (long id : othersAnd(member)) {
      addresses(id)
          .forEach(
              address ->
                  answer.addAddresses(
                      MemberAddress.newBuilder().setMember(id).setAddress(address)));
    }
    return answer.build().toByteArray();
  }

  private List<String> ownUrls() {
    return own.routes().advertised().stream().map(URI::toString).toList();
  }

  private void heard(long member, List<String> texts, boolean atOwnPort) {
    List<URI> urls = texts.stream().filter(PeerLocator::isAddress).map(PeerUrls::url).toList();
    if (!urls.isEmpty()) {
      own.routes().announce(member, urls);
      // An answer may have come in the clear, so it must not turn TLS off.
      if (atOwnPort || urls.stream().anyMatch(Urls::isSecure)) {
        addresses(member).forEach(address -> own.routes().tls().announce(address, urls));
      }
    }
  }

  private static boolean isAddress(String text) {
    try {
      return PeerUrls.isValid(PeerUrls.url(text));
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  private List<Long> othersAnd(long member) {
    return Stream.concat(
            members.others().get().stream().map(PeerAddress::member), Stream.of(member))
        .distinct()
        .toList();
  }

  private Stream<String> addresses(long member) {
    return Stream.concat(
            members.address().apply(member).stream(),
            own.routes().announced(member).stream().map(PeerUrls::address))
        .distinct();
  }

  /** Includes the listed address of this member, which another one may have taken. */
  private Stream<String> knownAddresses() {
    return Stream.concat(
        Stream.concat(members.seeds().stream(), own.routes().found().stream()),
        othersAnd(own.greeting().member()).stream().flatMap(this::addresses));
  }

  /** Asks the others for their addresses of this member, and announces none. Blocks. */
  public List<String> ownAddressesAtOthers() throws InterruptedException {
    return survey(question("").build(), START_TIMEOUT, /* further= */ false).stream()
        .flatMap(PeerLocator::named)
        .filter(known -> known.getMember() == own.greeting().member())
        .map(MemberAddress::getAddress)
        .toList();
  }

  /**
   * Searches while a member is missed, until interrupted.
   *
   * @param interval at which it looks whether a member is missed
   */
  public void run(BooleanSupplier missed, Duration interval) throws InterruptedException {
    Duration pause = interval;
    while (true) {
      TaskScope.pause(pause.toNanos());
      if (missed.getAsBoolean()) {
        PeerRequest question = question("").addAllPeerUrls(ownUrls()).build();
        var _ = survey(question, timeout, /* further= */ true);
        pause = Collections.min(List.of(pause.plus(interval), PAUSE_MAX));
      } else {
        pause = interval;
      }
    }
  }

  /**
   * Asks whether an address leads to this member. Blocks.
   *
   * @param witnesses members that try the address. Without any, this member tries it itself
   * @return true if one of them reaches this member there
   * @throws IOException if none of them answers
   */
  boolean leadsHere(String address, List<PeerAddress> witnesses)
      throws IOException, InterruptedException {
    if (witnesses.isEmpty()) {
      return greets(own.greeting().member(), address);
    }
    // Each attempt of a witness waits for the connection, and then for the greeting.
    Duration answerMax = timeout.multipliedBy(2 * PROBE_ATTEMPTS + 1);
    // Two witnesses may be listed at one address.
    Map<String, PeerAddress> targets = new HashMap<>();
    witnesses.forEach(to -> targets.put(MemberIds.hex(to.member()) + "@" + to, to));
    PeerAnswers.Question<PeerResponse> probe =
        to -> ask(requireNonNull(targets.get(to)), question(address).build(), timeout, answerMax);
    var answers = PeerAnswers.gather(taskName(), targets.keySet(), probe).answers().values();
    if (answers.isEmpty()) {
      throw new IOException("no voter has tried the address " + address);
    }
    return answers.stream().anyMatch(answer -> answer.getNumber() == 1);
  }

  private boolean greets(long member, String address) {
    // For an unknown name, the connection would go to the host from which the member calls.
    for (int i = 0; i < PROBE_ATTEMPTS && own.routes().resolves(address); i++) {
      try (SerialConnection probe =
          new SerialConnection(PeerAddress.anyMemberAt(address), own, timeout, timeout)) {
        return probe.peer().member() == member;
      } catch (IOException e) {
        LOG.debug("no greeting at {}", address, e);
      }
    }
    return false;
  }

  private static PeerRequest.Builder question(String probe) {
    return PeerRequest.newBuilder().setAddresses(AddressQuestion.newBuilder().setProbe(probe));
  }

  /** Asks whichever members are at the known addresses, and perhaps at those in their answers. */
  private Collection<PeerResponse> survey(PeerRequest question, Duration max, boolean further)
      throws InterruptedException {
    return PeerAnswers.gather(
            taskName(),
            elsewhere(knownAddresses()),
            address -> ask(PeerAddress.anyMemberAt(address), question, max, max),
            answer -> further ? elsewhere(named(answer).map(MemberAddress::getAddress)) : List.of())
        .answers()
        .values();
  }

  private String taskName() {
    return MemberIds.hex(own.greeting().member()) + "/search";
  }

  private List<String> elsewhere(Stream<String> addresses) {
    List<String> here = own.routes().advertised().stream().map(PeerUrls::address).toList();
    return addresses.filter(address -> !here.contains(address)).toList();
  }

  private static Stream<MemberAddress> named(PeerResponse answer) {
    return answer.getAddressesList().stream().filter(known -> isAddress(known.getAddress()));
  }

  private PeerResponse ask(
      PeerAddress to, PeerRequest question, Duration connectMax, Duration answerMax)
      throws IOException {
    try (SerialConnection connection = new SerialConnection(to, own, connectMax, answerMax)) {
      // TLS is slow in a JVM that has just started.
      Greeting peer = connection.peer(own.tls().isPresent() ? timeout : Duration.ZERO);
      if (peer.equals(own.greeting())) {
        // This member by another name, or a second process with its id.
        var itself = MemberAddress.newBuilder().setMember(peer.member()).setAddress(to.address());
        return PeerResponse.newBuilder().addAddresses(itself).build();
      }
      PeerResponse answer =
          PeerResponse.parseFrom(connection.ask(RequestKind.QUESTION, question.toByteArray()));
      heard(peer.member(), answer.getPeerUrlsList(), /* atOwnPort= */ false);
      if (!answer.getError().isEmpty()) {
        throw new IOException(answer.getError());
      }
      return answer;
    }
  }
}
