package io.metastore.core.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each item is the name of its caller and of its connection. */
final class FairQueueTest {
  private final FairQueue<Flow> queue = new FairQueue<>();

  private void add(String caller, int connection, int count) {
    Flow flow = new Flow(caller, connection);
    for (int i = 0; i < count; i++) {
      queue.add(flow, flow, 10);
    }
  }

  private Flow next() {
    var first = Objects.requireNonNull(queue.peek());
    assertTrue(queue.take(first));
    return first.item();
  }

  private long served(String caller, int connection, int among) {
    return Stream.generate(this::next)
        .limit(among)
        .filter(new Flow(caller, connection)::equals)
        .count();
  }

  @Test
  void aHundredConnectionsGetNoMoreThanOne() {
    for (int i = 0; i < 100; i++) {
      add("pool", i, 10);
    }
    add("single", 0, 1000);
    assertEquals(100, served("single", 0, 200));
  }

  /** Keeps the queue busy with equal items of some flows, and returns the flows that are served. */
  private List<Flow> serveBusy(List<Flow> flows, int items) {
    flows.forEach(flow -> IntStream.range(0, 4).forEach(i -> queue.add(flow, flow, 10)));
    return Stream.generate(this::next)
        .limit(items)
        .map(flow -> queue.add(flow, flow, 10).item())
        .toList();
  }

  private static List<Flow> teamAndNeighbourOnEightHosts() {
    return Stream.concat(
            Stream.of(new Flow("team", "team@1", 0)),
            IntStream.rangeClosed(2, 9)
                .mapToObj(host -> new Flow("neighbour", "neighbour@" + host, 0)))
        .toList();
  }

  @Test
  void aUserOnEightHostsLeavesHalfToAUserOnOneHost() {
    List<Flow> flows = teamAndNeighbourOnEightHosts();
    List<Flow> served = serveBusy(flows, 1600);
    assertEquals(800, Collections.frequency(served, flows.getFirst()), 1);
    for (Flow host : flows.subList(1, flows.size())) {
      assertEquals(100, Collections.frequency(served, host), 1);
    }
  }

  @Test
  void aSearchAndACopyReachTheItemsOfUsersAndOfOtherCallers() {
    Flow named = new Flow("ann", "ann@1", 0);
    Flow plain = new Flow("host", 0);
    queue.add(named, named, 10);
    queue.add(plain, plain, 5);
    assertEquals(List.of(plain, named), queue.items());
    assertEquals(named, Objects.requireNonNull(queue.peek(named::equals)).item());
    assertEquals(new FairQueue.Queued(1, 10), queue.ofUser(new Flow("ann", "ann@2", 0)));
    assertEquals(new FairQueue.Queued(0, 0), queue.ofCaller(new Flow("ann", "ann@2", 0)));
  }

  @Test
  void connectionsOfOneCallerShareItsPart() {
    add("same", 0, 1000);
    add("same", 1, 100);
    add("other", 0, 1000);
    assertEquals(50, served("same", 1, 200));
  }

  @Test
  void aNewcomerHasSavedNothingUp() {
    add("old", 0, 1000);
    assertEquals(500, served("old", 0, 500));
    add("new", 0, 1000);
    assertEquals(50, served("new", 0, 100));
  }

  @Test
  void measuredWorkCountsAlsoForACallerWithOneItemAtATime() {
    add("cheap", 0, 2000);
    add("dear", 0, 1);
    int dear = 0;
    for (int i = 0; i < 1100; i++) {
      Flow flow = next();
      if (flow.caller().equals("dear")) {
        dear++;
        queue.charge(flow, 90);
        add("dear", 0, 1);
      }
    }
    assertEquals(100, dear, 2);
  }

  @Test
  void newcomersWithoutEndStarveNobody() {
    Flow large = new Flow("large", 0);
    queue.add(large, large, 1000);
    int passed = 0;
    do {
      add("new" + passed, 0, 1);
      assertTrue(++passed < 210);
    } while (!next().equals(large));
  }
}
