package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.app.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Whatever we ship that stops a member must wait for as long as the stop may take. */
final class GracePeriodsTest {
  /** A fixed list of members excludes automatic membership, and with it the seal. */
  private static final Duration FIXED = ProcessEnd.STOP_TIME_MAX;

  private static final Duration SEALING =
      FIXED.plus(AutoCluster.HANDOVER_MAX).plus(AutoCluster.SAVE_MAX);

  /** Spring first waits 30 s for the requests, and as long for the jobs. */
  private static final Duration IN_SPRING = SEALING.plusSeconds(2 * 30);

  private static final String POD = "(?m)^ {6}terminationGracePeriodSeconds: (\\d+)$";

  /** The first group of the pattern is the time that the file gives a stop, in seconds. */
  record Grace(String file, String pattern, Duration needed) {}

  private static final List<Grace> GRACES =
      List.of(
          new Grace("examples/kubernetes/deployment.yaml", POD, IN_SPRING),
          new Grace("packaging/debian/metastore.service", "(?m)^TimeoutStopSec=(\\d+)s$", SEALING),
          new Grace("packaging/helm/metastore/templates/statefulset.yaml", POD, FIXED),
          new Grace("packaging/image/compose.yaml", "stop_grace_period: (\\d+)s", FIXED),
          new Grace("docs/embedded-clusters.md", "grace period of (\\d+) s", IN_SPRING),
          new Grace("docs/spring.md", "grace period of (\\d+) s", IN_SPRING),
          new Grace("docs/vertx.md", "grace period of (\\d+) s", SEALING),
          new Grace("docs/server.md", "grace period of (\\d+) s", SEALING));

  private static final Pattern RUNS_A_MEMBER =
      Pattern.compile(
          "(?m)^(kind: (Deployment|StatefulSet|DaemonSet)|ExecStart=.+| +restart: .+)$");

  @ParameterizedTest
  @FieldSource("GRACES")
  void aStopGetsTheTimeThatItMayTake(Grace grace) throws IOException {
    Matcher given = Pattern.compile(grace.pattern()).matcher(read(grace.file()));
    assertTrue(given.find(), "it sets no grace period");
    assertTrue(Long.parseLong(given.group(1)) > grace.needed().toSeconds(), given.group());
  }

  @Test
  void theShortGracePeriodsBelongToFixedListsOfMembers() throws IOException {
    assertTrue(
        read("packaging/helm/metastore/templates/_flags.tpl").contains("\ninitial-cluster:"));
    assertTrue(read("packaging/image/compose.yaml").contains(" METASTORE_INITIAL_CLUSTER:"));
  }

  @Test
  void everyFileThatRunsAMemberIsListed() throws IOException {
    Set<String> unlisted = new TreeSet<>();
    for (String folder : List.of("conf", "docs", "examples", "packaging")) {
      try (Stream<Path> files = Files.walk(Programs.CHECKOUT.resolve(folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = Programs.CHECKOUT.relativize(file).toString().replace('\\', '/');
          if (!name.contains("/target/") && RUNS_A_MEMBER.matcher(read(name)).find()) {
            unlisted.add(name);
          }
        }
      }
    }
    GRACES.forEach(grace -> unlisted.remove(grace.file()));
    assertEquals(Set.of(), unlisted);
  }

  private static String read(String file) throws IOException {
    return Files.readString(Programs.CHECKOUT.resolve(file), StandardCharsets.ISO_8859_1);
  }
}
