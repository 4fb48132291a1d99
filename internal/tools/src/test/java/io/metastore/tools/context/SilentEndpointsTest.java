package io.metastore.tools.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.MemberListResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests of several {@code --endpoints} flags, of which only {@code a:1} answers. */
final class SilentEndpointsTest {
  private static List<String> kept(String... flags) {
    MemberListResponse.Builder members = MemberListResponse.newBuilder();
    members.getHeaderBuilder().setMemberId(1);
    members
        .addMembersBuilder()
        .setID(1)
        .addClientURLs("http://a:1")
        .addClientURLs("http://localhost:1");
    members
        .addMembersBuilder()
        .setID(2)
        .addClientURLs("http://b:1")
        .addClientURLs("http://localhost:1");
    return new RepeatedEndpoints(
            List.of(flags),
            endpoint -> endpoint.equals("a:1") ? Optional.of(members.build()) : Optional.empty())
        .ofLastCluster();
  }

  @Test
  void aMemberThatIsDownLeavesTheOthersInUse() {
    assertEquals(List.of("a:1", "b:1"), kept("a:1", "b:1"));
    assertEquals(List.of("b:1", "a:1"), kept("b:1", "a:1"));
  }

  @Test
  void theLastFlagWinsOverWhatMayBeAnotherCluster() {
    assertEquals(List.of("c:1"), kept("a:1", "c:1"));
    assertEquals(List.of("a:1"), kept("c:1", "a:1"));
    assertEquals(List.of("localhost:1"), kept("a:1", "localhost:1"));
  }
}
