package io.metastore.tools.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.message.MemberListResponse;
import io.metastore.tools.terminal.CommandFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests of {@code --endpoints} flags for servers that were founded with the same peer URL. */
final class EqualClusterIdsTest {
  private static RepeatedEndpoints ask(UnaryOperator<String> advertised, String... flags) {
    return new RepeatedEndpoints(
        List.of(flags),
        endpoint -> {
          MemberListResponse.Builder answer = MemberListResponse.newBuilder();
          answer.getHeaderBuilder().setClusterId(7).setMemberId(1);
          answer.addMembersBuilder().setID(1).addClientURLs(advertised.apply(endpoint));
          return Optional.of(answer.build());
        });
  }

  @Test
  void serversWithDifferentClientUrlsAreRefused() {
    RepeatedEndpoints flags = ask(endpoint -> "http://" + endpoint, "a:1", "b:1");
    assertThrows(CommandFailure.class, flags::requireOneCluster);
  }

  @Test
  void ofServersThatLookAlikeOnlyTheLastIsUsed() {
    RepeatedEndpoints flags = ask(endpoint -> "http://localhost:2379", "a:1", "b:1");
    assertEquals(List.of("b:1"), flags.ofLastCluster());
  }
}
