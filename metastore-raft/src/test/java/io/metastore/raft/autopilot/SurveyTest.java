package io.metastore.raft.autopilot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What a listed address learns from a survey, and which of its answers count. */
@SuppressWarnings("NullAway.Init") // set before each test
final class SurveyTest {
  private static final InstanceState OWN =
      InstanceState.newBuilder()
          .setName("own")
          .setAddress("own:1")
          .setOrderedCode("a-code")
          .build();
  private static final InstanceState OTHER = InstanceState.newBuilder().setName("other").build();

  private final List<String> received = new CopyOnWriteArrayList<>();
  private volatile Function<InstanceState, PeerResponse.Builder> answers;
  private PeerListener port;
  private String address;
  private AutoCluster settings;

  @BeforeEach
  void listen(TestInfo test) throws IOException {
    port =
        PeerListener.open(
            "other",
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            LocalPeer.unsecured(new Greeting(7, 1)),
            (_, _, body) -> {
              received.add(new String(body, ISO_8859_1));
              var answer = answers.apply(PeerRequest.parseFrom(body).getInstance());
              return CompletableFuture.completedFuture(answer.build().toByteArray());
            });
    address = "127.0.0.1:" + port.address().getPort();
    settings = AutoCluster.of("token of " + test.getDisplayName(), List.of(address));
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  private Survey survey() throws InterruptedException {
    return Survey.take(settings, LocalPeer.unsecured(Greeting.STRANGER), List.of(), OWN);
  }

  private void assertNothingTold() {
    assertFalse(received.isEmpty());
    assertFalse(received.toString().contains(settings.token()), "the token");
    assertFalse(received.toString().contains(OWN.getOrderedCode()), "the recovery code");
  }

  @Test
  void instancesWithOneTokenExchangeTheirStatesWithoutTellingIt() throws Exception {
    answers =
        question ->
            new InstanceToken(settings)
                .answer(question, asker -> OTHER.toBuilder().setZone(asker.getName()));
    assertEquals(Map.of(address, OTHER.toBuilder().setZone("own").build()), survey().answers());
    assertNothingTold();
  }

  @Test
  void aStrangerLearnsNothingAndCannotAnswer() throws Exception {
    InstanceToken another = new InstanceToken(AutoCluster.of("another", List.of(address)));
    List<Function<InstanceState, PeerResponse.Builder>> strangers =
        List.of(
            question -> another.answer(question, _ -> OTHER.toBuilder()),
            question -> PeerResponse.newBuilder().setInstance(question),
            _ -> PeerResponse.newBuilder().setInstance(OTHER));
    for (var stranger : strangers) {
      answers = stranger;
      assertTrue(survey().hasOnlyOtherTokens());
    }
    assertNothingTold();
  }

  @Test
  void anInstanceOfThePreviousReleaseIsToldTheTokenOnlyAfterItHasSentIt() throws Exception {
    answers =
        question ->
            question.getToken().equals(settings.token())
                ? PeerResponse.newBuilder().setInstance(OTHER)
                : PeerResponse.newBuilder().setRefusal("it has another cluster token");
    InstanceToken own = new InstanceToken(settings);
    InstanceState.Builder question = OTHER.toBuilder().setAddress(address);

    assertFalse(own.answer(question.setToken("guess").build(), _ -> OWN.toBuilder()).hasInstance());
    Survey before = survey();
    assertEquals(Map.of(address, InstanceToken.UNPROVEN), before.unclear());
    assertFalse(before.hasOnlyOtherTokens());
    assertNothingTold();

    assertEquals(
        OWN,
        own.answer(question.setToken(settings.token()).build(), _ -> OWN.toBuilder())
            .getInstance());
    assertEquals(Map.of(address, OTHER), survey().answers());
  }
}
