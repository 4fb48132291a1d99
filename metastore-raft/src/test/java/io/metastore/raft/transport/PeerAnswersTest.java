package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PeerAnswersTest {
  @Test
  void furtherAddressesAreAskedOnceWhileAnotherIsSilent() throws Exception {
    var furtherAsked = new CompletableFuture<Boolean>().orTimeout(30, TimeUnit.SECONDS);
    AtomicInteger questions = new AtomicInteger();
    List<String> named = List.of("first", "further");
    PeerAnswers<List<String>> found =
        PeerAnswers.gather(
            "test",
            List.of("silent", "first"),
            address -> {
              questions.incrementAndGet();
              if (address.equals("further")) {
                furtherAsked.complete(true);
              } else if (address.equals("silent") && furtherAsked.join()) {
                throw new IOException("timed out");
              }
              return named;
            },
            answer -> answer);
    assertEquals(Map.of("first", named, "further", named), found.answers());
    assertEquals(Set.of("silent"), found.failures().keySet());
    assertEquals(3, questions.get());
  }
}
