package io.metastore.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No artifact, command, flag, exit code, route or metric of the last release goes by accident. */
final class OffersIT {
  private static final Path RELEASED = Path.of("offers.txt");

  /** A release copies this file over the other one. */
  private static final Path PRESENT = Path.of("target/offers.txt");

  @Test
  void everyOfferOfTheLastReleaseIsKept(@TempDir Path folder) throws Exception {
    Set<String> present = new TreeSet<>();
    ArtifactOffers.addTo(present, Path.of("../.."));
    CommandOffers.addTo(present);
    ServerOffers.addTo(present, folder);
    Files.write(PRESENT, present);

    List<String> released = Files.readAllLines(RELEASED);
    assertFalse(released.isEmpty(), RELEASED + " is empty");
    assertEquals(
        List.of(),
        released.stream().filter(offer -> !present.contains(offer)).toList(),
        "this build lacks offers of the last release. If users gain from that, delete their lines"
            + " in tests/compatibility/offers.txt, and give the upgrade step in the changelog");
  }
}
