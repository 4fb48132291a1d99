package io.metastore.raft.explorer;

import io.metastore.raft.ratis.peer.RatisIds;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Proxy between the members. Each member advertises a port of it, and listens on another one.
 * Thread-safe.
 */
final class Network implements AutoCloseable {
  private record Detour(Member target, long untilNanos) {}

  /** Names of the members at the ends of a connection. */
  private record Ends(String from, String to) {}

  private final Stage stage;
  private final Map<String, Member> members = new ConcurrentSkipListMap<>();
  private final Map<String, Detour> detours = new ConcurrentHashMap<>();
  private final Queue<ServerSocket> ports = new ConcurrentLinkedQueue<>();
  private final Map<Ends, Long> severedUntilNanos = new ConcurrentHashMap<>();
  private final Map<Connection, Ends> connections = new ConcurrentHashMap<>();

  Network(Stage stage) {
    this.stage = stage;
  }

  /** Opens the advertised port of a member. */
  void add(Member member) throws IOException {
    open(member, member.url().getPort());
  }

  /** Gives a member another port. Its earlier one closes new connections at once. */
  void move(Member member) throws IOException {
    open(member, 0);
  }

  private void open(Member member, int number) throws IOException {
    ServerSocket port = new ServerSocket();
    ports.add(port);
    port.setReuseAddress(true);
    port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), number));
    member.advertise(port.getLocalPort());
    members.put(member.name(), member);
    stage.introduce(member.url().getAuthority(), member.name());
    stage.tasks.fork(() -> accept(port, member));
  }

  List<String> names() {
    return List.copyOf(members.keySet());
  }

  Optional<Member> member(String name) {
    return Optional.ofNullable(members.get(name));
  }

  private void accept(ServerSocket port, Member addressee) throws IOException {
    try {
      while (true) {
        Socket socket = port.accept();
        stage.tasks.fork(() -> serve(socket, addressee));
      }
    } catch (SocketException e) {
      if (!port.isClosed()) {
        throw e;
      }
    }
  }

  private void serve(Socket near, Member addressee) throws InterruptedException {
    try (near) {
      if (near.getLocalPort() != addressee.url().getPort()) {
        return;
      }
      near.setTcpNoDelay(true);
      byte[] greeting = new byte[Packet.GREETING_BYTES];
      new DataInputStream(near.getInputStream()).readFully(greeting);
      long id = ByteBuffer.wrap(greeting).getLong(Packet.GREETING_BYTES - Long.BYTES);
      // A member that joins has no id before it has asked for it.
      Optional<Member> from = member(stage.name(RatisIds.peer(id).toString()));
      Optional<Run> sender = from.flatMap(Member::run);
      Optional<Run> receiver = target(addressee).run();
      Ends ends = new Ends(from.map(Member::name).orElse(""), addressee.name());
      if (receiver.isEmpty() || isSevered(ends) || (from.isPresent() && sender.isEmpty())) {
        return;
      }
      try (Connection connection = new Connection(stage, this, sender, receiver.get(), greeting)) {
        connections.put(connection, ends);
        try {
          connection.relay(near);
        } finally {
          connections.remove(connection);
        }
      }
    } catch (IOException ended) {
      // Either member may end a connection at any time.
    }
  }

  /**
   * Holds a question on a connection without ids while the instance that asks is cut off. Returns
   * false if that instance is down.
   */
  boolean carries(Packet question, String to) throws IOException, InterruptedException {
    Optional<Member> asker = member(stage.name(question.instanceAddress()));
    if (asker.isEmpty()) {
      return true;
    }
    boolean runs = asker.get().run().isPresent();
    stage.links.awaitOpen(asker.get().name(), to);
    return runs;
  }

  private Member target(Member addressee) {
    Detour detour = detours.get(addressee.name());
    return detour != null && stage.choices.isOpen() && detour.untilNanos() - System.nanoTime() > 0
        ? detour.target()
        : addressee;
  }

  /** Lets the address of a member lead to another one for a time. Its connections end twice. */
  void misroute(Member addressee, Member target, long millis) throws InterruptedException {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * stage.tempo);
    detours.put(addressee.name(), new Detour(target, until));
    disconnect(addressee);
    stage.links.delay(millis + 1);
    disconnect(addressee);
  }

  /** Ends the connections between two members, and closes new ones at once for a time. */
  void sever(Member one, Member other, long millis) {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * stage.tempo);
    severedUntilNanos.put(new Ends(one.name(), other.name()), until);
    severedUntilNanos.put(new Ends(other.name(), one.name()), until);
    disconnect(this::isSevered);
  }

  /** Ends the connections to a member, and closes new ones at once for a time. */
  void block(Member addressee, long millis) {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * stage.tempo);
    names().forEach(name -> severedUntilNanos.put(new Ends(name, addressee.name()), until));
    disconnect(addressee);
  }

  private boolean isSevered(Ends ends) {
    Long until = severedUntilNanos.get(ends);
    return until != null && stage.choices.isOpen() && until - System.nanoTime() > 0;
  }

  private void disconnect(Member addressee) {
    disconnect(ends -> ends.to().equals(addressee.name()));
  }

  private void disconnect(Predicate<Ends> which) {
    connections.forEach(
        (connection, ends) -> {
          if (which.test(ends)) {
            connection.close();
          }
        });
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket port : ports) {
      port.close();
    }
    connections.keySet().forEach(Connection::close);
  }
}
