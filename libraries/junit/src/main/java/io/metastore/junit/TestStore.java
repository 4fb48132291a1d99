package io.metastore.junit;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.LeaseTimeSkips;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Store for tests: a cluster of one or more members in this JVM, each with a port for any etcd
 * client. Not thread-safe, except {@link #client()} and the client that it returns.
 */
public final class TestStore implements AutoCloseable {

  /** Shorter than in production, so that a test that stops the leader need not wait long. */
  private static final Duration HEARTBEAT = Duration.ofMillis(50);

  private static final Duration ELECTION = Duration.ofMillis(500);

  /** Longest wait for the first leader. Only a store that cannot start reaches it. */
  private static final Duration LEADER_WITHIN = Duration.ofMinutes(2);

  /** The clock of the leases is a long in nanoseconds. */
  private static final Duration SKIP_MAX = Duration.ofDays(36_500);

  private final List<TestMember> members;
  private final @Nullable TestCertificates certificates;
  private final Partitions partitions;
  private final Metastore client;

  private TestStore(
      List<TestMember> members, @Nullable TestCertificates certificates, Metastore client) {
    this.members = List.copyOf(members);
    this.certificates = certificates;
    this.partitions = new Partitions(members);
    this.client = client;
  }

  /**
   * Opens a store, which the caller must close; {@link MetastoreTest} does both.
   *
   * @param members number of members
   * @param storage name of the storage engine
   */
  public static TestStore open(int members, String storage) {
    return open(members, storage, null);
  }

  /** Opens a store whose members and clients need certificates. See {@link #open}. */
  public static TestStore openWithTls(int members, String storage) {
    return open(members, storage, TestCertificates.create(temporaryFiles()));
  }

  private static TestStore open(
      int members, String storage, @Nullable TestCertificates certificates) {
    String scheme = certificates == null ? "http" : "https";
    Map<String, URI> peers = new TreeMap<>();
    for (int i = 1; i <= members; i++) {
      peers.put("member" + i, URI.create(scheme + "://127.0.0.1:" + FreePorts.next()));
    }
    List<TestMember> opened = new ArrayList<>();
    try {
      for (String name : peers.keySet()) {
        EmbeddedSetup setup = setup(name, peers, storage);
        opened.add(
            TestMember.open(
                certificates == null ? setup : setup.withTls(certificates.ofMembers()),
                temporaryFiles()));
      }
    } catch (RuntimeException | Error e) {
      CloseActions.runAfterFailure(e, closeActions(opened, certificates));
      throw e;
    }
    return of(opened, certificates, running -> connect(running, certificates));
  }

  /**
   * Returns a store of running members. The store closes them and deletes the certificates, also
   * when this method fails.
   */
  static TestStore of(
      List<TestMember> members,
      @Nullable TestCertificates certificates,
      Function<List<TestMember>, Metastore> connect) {
    List<Runnable> closeActions = new ArrayList<>(List.of(closeActions(members, certificates)));
    try {
      Metastore client = connect.apply(members);
      closeActions.addFirst(client::close);
      TestStore store = new TestStore(members, certificates, client);
      awaitLeader(client);
      return store;
    } catch (RuntimeException | Error e) {
      CloseActions.runAfterFailure(e, closeActions.toArray(Runnable[]::new));
      throw e;
    }
  }

  /** Waits until the members have elected a leader, however slow the machine is. */
  private static void awaitLeader(Metastore client) {
    long start = System.nanoTime();
    while (true) {
      try {
        // These calls return when there is a leader.
        client.status();
        client.get("/");
        return;
      } catch (UnavailableException | UnknownOutcomeException e) {
        if (System.nanoTime() - start > LEADER_WITHIN.toNanos()) {
          throw e;
        }
      }
    }
  }

  private static Metastore connect(
      List<TestMember> members, @Nullable TestCertificates certificates) {
    RemoteSetup setup =
        Metastore.remote(members.stream().map(TestMember::endpoint).toArray(String[]::new));
    return (certificates == null ? setup : setup.withTls(certificates.ofClients())).connect();
  }

  private static Runnable[] closeActions(
      List<TestMember> members, @Nullable TestCertificates certificates) {
    return Stream.concat(
            members.stream().<Runnable>map(member -> member::close),
            Stream.ofNullable(certificates).<Runnable>map(own -> own::delete))
        .toArray(Runnable[]::new);
  }

  static EmbeddedSetup setup(String name, Map<String, URI> peers, String storage) {
    EmbeddedSetup setup =
        Metastore.inMemory()
            .keepingAllHistory()
            .withStorage(storage)
            .asMember(name, peers, "test")
            .withElections(HEARTBEAT, ELECTION)
            .servingClients(loopback(FreePorts.next()));
    // Port 0 means that a single member does not listen for peers.
    return peers.size() == 1 ? setup.withPeerListen(loopback(0)) : setup;
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static Path temporaryFiles() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  /** Returns a client of this API that is connected to all members. The store closes it. */
  public Metastore client() {
    return client;
  }

  /** Returns the certificates for clients; empty for a store without TLS. */
  public Optional<TestCertificates> certificates() {
    return Optional.ofNullable(certificates);
  }

  /** Returns the address of the first member for clients, as {@code http://host:port}. */
  public String endpoint() {
    return endpoints().getFirst();
  }

  /** Returns the address of each member for clients, as {@code http://host:port}. */
  public List<String> endpoints() {
    return members.stream().map(TestMember::endpoint).toList();
  }

  /** Returns the members. */
  public List<TestMember> members() {
    return members;
  }

  /**
   * Advances the time of all leases, as if every client had been paused for that long. Leases whose
   * TTL has passed then end within half a second. <b>That includes the leases of live clients</b>,
   * so leaders are deposed, and locks are lost. To end the lease of only one holder, use {@link
   * Metastore#revokeLease}. One call skips at most 100 years.
   */
  public void skipLeaseTime(Duration time) {
    Duration skipped = time.compareTo(SKIP_MAX) > 0 ? SKIP_MAX : time;
    members.forEach(member -> member.skipLeaseTime(skipped));
    LeaseTimeSkips.add();
  }

  /**
   * Cuts some members off from all others, until {@link #heal}. Messages between the two sides are
   * dropped without an error. Clients still reach all members. Further calls add further cuts.
   *
   * @throws IllegalArgumentException when a member belongs to another store
   */
  public void partition(TestMember... side) {
    partitions.cut(List.of(side));
  }

  /** Ends all cuts by {@link #partition}. Paused members stay paused. */
  public void heal() {
    partitions.heal();
  }

  /**
   * Pauses a member until it is resumed. To others it behaves like a process that was stopped by
   * SIGSTOP: it exchanges no messages with other members, its port accepts connections but does not
   * answer, and calls of {@link TestMember#store()} wait. Requests and calls are not lost, but
   * answered after the pause. A member that is restarted meanwhile is still paused.
   *
   * <p>Unlike in a stopped process, time goes on inside the member, as all members share one JVM.
   * When a paused leader is resumed, it may therefore know already that it has lost its leadership.
   *
   * @throws IllegalArgumentException when the member belongs to another store
   */
  public void pause(TestMember member) {
    partitions.pause(member);
    member.pause();
  }

  /**
   * Resumes a member; has no effect when it is not paused. Cuts by {@link #partition} stay.
   *
   * @throws IllegalArgumentException when the member belongs to another store
   */
  public void resume(TestMember member) {
    partitions.resume(member);
    member.resume();
  }

  /** Closes the client and every member, even if some of them fail to close. */
  @Override
  public void close() {
    CloseActions.runInOrder(
        client::close,
        () -> CloseActions.runInParallel(List.of(closeActions(members, null))),
        // Members follow these files.
        () -> certificates().ifPresent(TestCertificates::delete));
  }
}
