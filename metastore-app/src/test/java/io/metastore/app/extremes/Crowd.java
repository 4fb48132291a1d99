package io.metastore.app.extremes;

import io.grpc.ManagedChannel;
import io.metastore.support.model.Command;
import io.metastore.support.model.KeyInterval;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that do the same thing at the same moment at one member.
 *
 * @param member chooses among the members that accept the request
 */
record Crowd(int clients, boolean oneConnection, boolean slow, int member) {
  /** Bounds on the responses to one request of each client, which the test holds in memory. */
  private static final int BYTES_MAX = 300 << 20;

  private static final int RECORDS_MAX = 200_000;

  private static final int FEW_MAX = 16;

  static Crowd draw(Decks decks, String deck) {
    return decks.either(deck + " is crowded") ? many(decks, deck) : few(decks, deck);
  }

  static Crowd many(Decks decks, String deck) {
    return of(decks.deal(deck + " many", List.of(200, 2000)), decks, deck);
  }

  static Crowd few(Decks decks, String deck) {
    return of(decks.deal(deck + " few", List.of(1, 4, FEW_MAX)), decks, deck);
  }

  private static Crowd of(int clients, Decks decks, String deck) {
    return new Crowd(
        clients,
        decks.either(deck + " connections"),
        decks.deal(deck + " pace", List.of(false, false, false, true)),
        decks.deal("member", List.of(0, 1, 2)));
  }

  Crowd fast() {
    return new Crowd(clients, oneConnection, false, member);
  }

  boolean isFew() {
    return clients <= FEW_MAX;
  }

  /** Returns the part of this crowd in which each client can receive a number of records. */
  Crowd receiving(int records, Shape shape) {
    int most = Math.min(RECORDS_MAX, BYTES_MAX / shape.recordBytes()) / records;
    return new Crowd(Math.clamp(most, 1, clients), oneConnection, slow, member);
  }

  /** Returns the part of this crowd that shares a number of writes. Slow clients have one each. */
  Crowd sharing(int writes) {
    return new Crowd(Math.min(clients, writes), oneConnection, slow && clients >= writes, member);
  }

  /** Connects all clients to one of some members, and then lets them work. */
  <R> List<R> run(Cluster cluster, List<Member> among, Tasks.Work<Client, R> work)
      throws Exception {
    Member target = among.get(member % among.size());
    List<ManagedChannel> channels =
        Stream.generate(() -> Connection.to(target.port(), slow).build())
            .limit(oneConnection ? 1 : clients)
            .toList();
    try {
      Command hello = Command.Range.at(KeyInterval.of(Client.SMALL_PUT.key()), 0);
      Tasks.map(channels, own -> new Client(cluster, target, own, Users.APP, false).read(hello));
      // The test sends no faster than a member answers. After a pause, all requests arrive at once.
      return Tasks.map(
          IntStream.range(0, clients).mapToObj(i -> channels.get(i % channels.size())).toList(),
          isFew() ? Runnable::run : target::pause,
          own -> work.on(new Client(cluster, target, own, Users.APP, slow)));
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  @Override
  public String toString() {
    return "%d %s clients on %s"
        .formatted(
            clients,
            slow ? "slow" : "fast",
            oneConnection ? "one connection" : "a connection each");
  }
}
