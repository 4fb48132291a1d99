package io.metastore.app.extremes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Everything that is drawn for the life of one cluster.
 *
 * @param first flags of each member
 * @param last flags of each member after the restart that ends the round
 * @param kill whether that restart kills the members
 */
record Round(
    boolean auth, List<Flags> first, List<Workload> workloads, List<Flags> last, boolean kill) {
  private static final int ABOVE_HEAP_BYTES = 180 << 20;

  /** Three members need three times the processor time, so most of their rounds have less data. */
  private static final List<Integer> CLUSTER_BYTES = List.of(20 << 20, 40 << 20, ABOVE_HEAP_BYTES);

  private static final List<Shape.Kind> LARGE =
      List.of(
          Shape.Kind.LARGE_VALUES,
          Shape.Kind.LONG_KEYS,
          Shape.Kind.LONG_KEYS,
          Shape.Kind.LARGE_VALUES);

  /** Returns the endless rounds of a seed, with one member and with three in turn. */
  static Stream<Round> of(long seed) {
    Decks single = new Decks(seed);
    Decks cluster = new Decks(~seed);
    Decks both = new Decks(seed + 1);
    return Stream.iterate(0, i -> i + 1)
        .map(i -> draw(i % 2 == 0 ? single : cluster, i, both.either("auth")));
  }

  /**
   * The index decides what costs most, so that the first rounds of all seeds take a similar time.
   */
  private static Round draw(Decks decks, int index, boolean auth) {
    int members = index % 2 == 0 ? 1 : 3;
    int volumeBytes =
        members == 1 ? ABOVE_HEAP_BYTES : CLUSTER_BYTES.get(index / 2 % CLUSTER_BYTES.size());
    Shape.Kind large = LARGE.get(index % LARGE.size());
    if (large == Shape.Kind.LONG_KEYS) {
      // Deleting keys costs each member time for each byte, and the members share one machine.
      volumeBytes = Math.min(volumeBytes, ABOVE_HEAP_BYTES / members);
    }
    List<Flags> first = flags(decks, "first", members);
    Flags widest = Collections.max(first, Comparator.comparingInt(Flags::requestBytesMax));
    List<Workload> workloads =
        List.of(
            Workload.draw(decks, large, volumeBytes, widest, auth),
            Workload.draw(decks, Shape.Kind.MANY_KEYS, volumeBytes, widest, auth));
    return new Round(
        auth,
        first,
        decks.either("order") ? workloads : workloads.reversed(),
        flags(decks, "last", members),
        decks.either("kill"));
  }

  private static List<Flags> flags(Decks decks, String deck, int members) {
    return IntStream.range(0, members).mapToObj(i -> Flags.draw(decks, deck)).toList();
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>();
    lines.add(auth ? "with authentication" : "without authentication");
    first.forEach(flags -> lines.add("member " + flags.arguments()));
    for (Workload workload : workloads) {
      lines.add(workload.shape().toString());
      workload.steps().forEach(step -> lines.add("  " + step));
    }
    last.forEach(flags -> lines.add((kill ? "kill" : "stop") + " and start " + flags.arguments()));
    return String.join("\n", lines);
  }
}
