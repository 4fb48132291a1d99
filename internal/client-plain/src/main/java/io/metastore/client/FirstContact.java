package io.metastore.client;

import io.grpc.Status;
import io.metastore.api.error.MetastoreException;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Obstacles of a command that no server has answered yet. Waiting does not mend a failure of TLS. A
 * closed port may be that of a server which a script has just started. Belongs to the event loop.
 */
final class FirstContact {
  /** Time for which a command waits at a closed port without a word. */
  private static final Duration HINT_DELAY = Duration.ofSeconds(2);

  private record Failure(Diagnosis diagnosis, boolean ofTls) {}

  private final Consumer<String> hints;
  private final long beganNanos = System.nanoTime();
  // Only the endpoints whose last probe has met a closed port, or has failed in TLS.
  private final Map<URI, Failure> failures = new HashMap<>();
  private boolean hinted;

  /** Takes the receiver of the one hint about closed ports. */
  FirstContact(Consumer<String> hints) {
    this.hints = hints;
  }

  /** Records the failure of a probe. Returns true if all endpoints fail in TLS. */
  boolean failed(URI endpoint, Status status, List<URI> all) {
    Obstacle obstacle = Obstacle.of(status.getCause());
    boolean ofTls = obstacle.isOfTls() || MissingTls.REFUSAL.equals(status.getDescription());
    if (ofTls || obstacle.isDefinite()) {
      failures.put(endpoint, new Failure(CommandClient.diagnose(endpoint, status), ofTls));
    } else {
      failures.remove(endpoint);
    }
    if (!failures.keySet().containsAll(all)) {
      return false;
    }
    boolean hopeless = failures.values().stream().allMatch(Failure::ofTls);
    if (!hopeless && !hinted && System.nanoTime() - beganNanos >= HINT_DELAY.toNanos()) {
      hinted = true;
      hints.accept(text(all));
    }
    return hopeless;
  }

  /** Returns a failure with each endpoint's obstacle and remedy; empty unless all have one. */
  Optional<MetastoreException> failure(List<URI> all) {
    return failures.keySet().containsAll(all)
        ? Optional.of(CommandClient.unreachable(text(all)))
        : Optional.empty();
  }

  private String text(List<URI> all) {
    return all.stream()
        .map(url -> Objects.requireNonNull(failures.get(url)).diagnosis().text())
        .distinct()
        .collect(Collectors.joining(" "));
  }
}
