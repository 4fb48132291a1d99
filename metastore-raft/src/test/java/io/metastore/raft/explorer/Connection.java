package io.metastore.raft.explorer;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.RequestKind;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Connection through the proxy. It reads each frame as soon as it is sent, shows it to the
 * invariants, and writes it when its {@linkplain Fates fate} allows. Frames of one direction keep
 * their order, as in TCP, and still arrive after their sender has crashed.
 *
 * <p>Each direction has a thread that reads and one that writes. Any thread may close it.
 */
final class Connection implements AutoCloseable {
  private static final long HOLD_MILLIS_MAX = 1200;
  private static final long REPEAT_MILLIS_MAX = 6000;
  private static final long HESITATION_MILLIS_MAX = 200;

  /** Race in which all threads of the receiver pause, and not only those of the earlier term. */
  private static final String SHAKEN_RACE = "shaken-race";

  /** Time for which answers are still checked after the sender has left. */
  private static final int LINGER_MILLIS = 500;

  /** Frame that waits for its fate. {@code term} is the one that it must see end, if any. */
  private record Held(Decision fate, long term, long sentNanos, Write write) {
    Held(Decision fate, long term, Write write) {
      this(fate, term, System.nanoTime(), write);
    }
  }

  @FunctionalInterface
  private interface Write {
    void run() throws IOException, InterruptedException;
  }

  private record Delivered(Request request, long termAtArrival) {}

  private final Stage stage;
  private final Network network;
  // Empty for a member without an id.
  private final Optional<Run> sender;
  private final Run receiver;
  private final byte[] greeting;
  private final String from;
  private final String to;
  private final Socket far = new Socket();
  private final AtomicLong entriesTerm = new AtomicLong();
  private final Map<Long, Delivered> unanswered = new ConcurrentHashMap<>();
  private final BlockingQueue<Optional<Held>> requests = new LinkedBlockingQueue<>();
  private final BlockingQueue<Optional<Held>> answers = new LinkedBlockingQueue<>();

  // The first frame if it is a question, by which members introduce themselves.
  private volatile Optional<Packet> introduction = Optional.empty();

  Connection(Stage stage, Network network, Optional<Run> sender, Run receiver, byte[] greeting) {
    this.stage = stage;
    this.network = network;
    this.sender = sender;
    this.receiver = receiver;
    this.greeting = greeting.clone();
    this.from = sender.map(Run::name).orElse("new");
    this.to = receiver.name();
  }

  /** Connects to the receiver. Returns its stream, which begins with its greeting. */
  private DataInputStream connect() throws IOException {
    far.setTcpNoDelay(true);
    far.connect(receiver.address());
    far.getOutputStream().write(greeting);
    return new DataInputStream(new BufferedInputStream(far.getInputStream()));
  }

  /** Passes frames between the sender's socket and the receiver until both are done. */
  void relay(Socket near) throws IOException, InterruptedException {
    awaitOpen(from, to);
    stage.links.setUp();
    DataInputStream in = connect();
    near.getOutputStream().write(in.readNBytes(Packet.GREETING_BYTES));
    stage.tasks.fork(() -> readRequests(near));
    stage.tasks.fork(() -> readAnswers(in, near));
    Thread answering =
        stage.tasks.fork(
            () -> {
              try (near) {
                var _ = write(answers, to, from);
              }
            });
    if (write(requests, from, to) && !unanswered.isEmpty()) {
      stage.links.delay(LINGER_MILLIS);
    }
    close();
    answering.join();
  }

  private void readRequests(Socket near) throws InterruptedException {
    try {
      DataInputStream in = new DataInputStream(new BufferedInputStream(near.getInputStream()));
      for (boolean first = true; ; first = false) {
        Packet packet = Packet.read(in);
        if (!(sender.isPresent() ? sender.get().isOn() : network.carries(packet, to))) {
          return;
        }
        if (first && packet.kind() == RequestKind.QUESTION) {
          introduction = Optional.of(packet);
        }
        if (packet.asksForPiece()) {
          prolongTransfer();
        }
        sent(Request.of(packet));
      }
    } catch (IOException ended) {
      // What was sent before still arrives.
    } finally {
      requests.add(Optional.empty());
    }
  }

  /** May hold a piece of a snapshot until its receiver is in the next term. */
  private void prolongTransfer() {
    Decision hold =
        stage.choices.at(
            from + ">" + to + " piece",
            dice ->
                dice.chance(0.6)
                    ? Decision.of(Fates.AFTER_NEXT_TERM, dice.between(1, 200))
                    : Decision.NONE);
    if (hold.equals(Decision.NONE)) {
      return;
    }
    long term = stage.links.term(from);
    Write wait =
        () -> {
          stage.links.awaitTermAfter(from, term, HOLD_MILLIS_MAX);
          if (stage.links.term(from) > term) {
            stage.trace.count("transfers that outlast a term");
          }
          stage.links.delay(hold.millis());
        };
    requests.add(Optional.of(new Held(Decision.NONE, term, wait)));
    stage.moment(Moment.PIECE, from);
  }

  private void sent(Request request) {
    stage.links.sent(from);
    boolean first = stage.links.term(from) < request.term();
    var _ = stage.links.reach(from, request.term());
    if (request.isBallot()) {
      sender.ifPresent(run -> run.promises().votes(request.term(), from, request.last()));
      stage.elections.stands(request.term(), from);
      if (first) {
        stage.moment(Moment.CANDIDATE, from);
      }
    }
    checkRoles(request);
    if (request.kind() == RequestKind.APPEND && !ReplicaInvariants.isReplica(to)) {
      stage.moment(Moment.ENTRIES, from);
    }
    boolean cut = stage.links.isCut(from, to);
    Decision fate =
        stage.choices.at(
            from + ">" + to + " " + request.kind(),
            dice -> Fates.ofRequest(dice, stage.plan, request.kind(), cut, network.names()));
    long term = Math.max(request.term(), stage.links.term(to));
    boolean shown = !fate.equals(Decision.NONE);
    if (request.hasEntries()
        && entriesTerm.getAndSet(request.term()) != request.term()
        && fate.equals(Decision.NONE)) {
      // The first entries resolve conflicts. Until then, heartbeats meet the log of another leader.
      Write wait = () -> stage.hesitate(from + ">" + to + " first entries", HESITATION_MILLIS_MAX);
      requests.add(Optional.of(new Held(Decision.NONE, term, wait)));
    }
    requests.add(Optional.of(new Held(fate, term, () -> deliver(request, shown))));
    switch (fate.verb()) {
      case Fates.REPEAT, Fates.REPEAT_NEXT_TERM ->
          stage.tasks.fork(() -> repeat(request, fate, term, receiver));
      case Fates.ALSO_TO ->
          network
              .member(fate.word(1))
              .flatMap(Member::run)
              .ifPresent(other -> stage.tasks.fork(() -> repeat(request, fate, term, other)));
      default -> {}
    }
  }

  private void checkRoles(Request request) {
    if (request.kind() == RequestKind.VOTE) {
      stage.replicas.requireVoter(from, "sends " + request.text());
    }
    String addressee = request.addressee();
    if (request.hasEntries() && ReplicaInvariants.isReplica(stage.name(addressee))) {
      long id = RatisIds.member(RaftPeerId.valueOf(addressee));
      boolean known =
          sender.flatMap(Run::node).filter(node -> Nodes.knowsReplica(node, id)).isPresent();
      stage.replicas.sent(request.term(), addressee, known, request.last());
    }
  }

  /** Delivers a copy of a request on a connection of its own, which begins as this one did. */
  private void repeat(Request request, Decision fate, long term, Run target)
      throws InterruptedException {
    if (fate.verb().equals(Fates.REPEAT_NEXT_TERM)) {
      stage.links.awaitTermAfter(target.name(), term, REPEAT_MILLIS_MAX);
    }
    stage.links.delay(fate.millis());
    // No connection outlasts the run that it leads to.
    if (!target.isOn()) {
      return;
    }
    try (Connection copy = new Connection(stage, network, sender, target, greeting)) {
      DataInputStream in = copy.connect();
      copy.far.setSoTimeout(LINGER_MILLIS * stage.tempo);
      in.skipNBytes(Packet.GREETING_BYTES);
      Optional<Packet> first = introduction;
      if (first.isPresent()) {
        first.get().write(copy.far);
        var _ = Packet.read(in);
      }
      copy.deliver(request, true);
      var _ = copy.answered(Packet.read(in));
    } catch (IOException ended) {
      // The member has refused the copy, or does not answer.
    }
  }

  private void deliver(Request request, boolean shown) throws IOException, InterruptedException {
    if (request.hasEntries()) {
      stage.links.awaitOpen(Links.ENTRIES, to);
    }
    if (request.hasEntries() || request.kind() == RequestKind.SNAPSHOT) {
      stage.links.awaitOpen(Links.LOG, to);
    }
    if (!receiver.isOn()) {
      throw new EOFException(to + " is down");
    }
    if (stage.links.reach(to, request.term())) {
      // The messages that have waited for this one go first, and their threads pause, so that it
      // may overtake them within the member.
      Decision race =
          stage.choices.at(
              to + " next term",
              dice -> Decision.of(dice.chance(0.3) ? SHAKEN_RACE : "race", dice.between(8, 40)));
      if (race.verb().equals(SHAKEN_RACE)) {
        receiver.pauses().shake(race.millis());
      }
      if (!race.equals(Decision.NONE)) {
        stage.links.delay(race.millis());
      }
    }
    if (request.kind() == RequestKind.APPEND || request.kind() == RequestKind.SNAPSHOT) {
      receiver.promises().hears(request.term());
    }
    if (request.kind() == RequestKind.ELECTION) {
      stage.elections.transferred(request.last().term() + 1, to);
    }
    if (request.kind() != RequestKind.COMMIT) {
      unanswered.put(request.packet().call(), new Delivered(request, receiver.promises().term()));
    }
    if (shown || !request.isRoutine()) {
      stage.trace.event(from + ">" + to + " " + request.text());
    }
    stage.trace.count("requests");
    request.packet().write(far);
  }

  private void readAnswers(DataInputStream in, Socket near) {
    try {
      while (true) {
        Packet packet = Packet.read(in);
        Request request = answered(packet);
        if (packet.isAnswer() && !request.packet().asksForAddresses()) {
          sender.ifPresent(receiver::met);
        }
        Decision fate =
            stage.choices.at(
                from + "<" + to + " " + request.kind(),
                dice -> Fates.ofAnswer(dice, stage.plan, request.kind()));
        answers.add(
            Optional.of(
                new Held(fate, stage.links.term(from), () -> reply(request, packet, near))));
      }
    } catch (IOException ended) {
      // What was sent before still arrives.
    } finally {
      answers.add(Optional.empty());
    }
  }

  private void reply(Request request, Packet answer, Socket near) throws IOException {
    if (request.hasEntries() && request.answer(answer).accepted()) {
      stage.logs.confirmed(to, request.term(), request.last());
    }
    answer.write(near);
  }

  /** Checks an answer. Returns its request. */
  private Request answered(Packet packet) throws IOException {
    if (!receiver.isOn()) {
      throw new EOFException(to + " is down");
    }
    stage.links.sent(to);
    Delivered delivered = Objects.requireNonNull(unanswered.remove(packet.call()), "request");
    Request request = delivered.request();
    Request.Answer answer = request.answer(packet);
    if (!request.isRoutine() || !answer.accepted()) {
      stage.trace.event(from + "<" + to + " " + request.text() + ": " + answer.text());
    }
    if (answer.accepted() && !request.addressee().isEmpty()) {
      accepted(request, request.termOf(packet), delivered.termAtArrival());
    }
    return request;
  }

  private void accepted(Request request, long ownTerm, long termAtArrival) throws IOException {
    String addressee = stage.name(request.addressee());
    if (!addressee.equals(to)) {
      stage.trace.violation(
          Invariant.ADDRESSEE,
          "%s accepts %s from %s to %s".formatted(to, request.text(), from, addressee));
    }
    if (request.kind() == RequestKind.VOTE || request.kind() == RequestKind.ELECTION) {
      stage.replicas.requireVoter(to, "grants " + request.text());
    }
    if (request.isBallot()) {
      receiver.promises().votes(request.term(), from, request.last());
      stage.logs.voted(to, request.term(), from);
      stage.elections.votes(to, request.term(), from);
      stage.moment(Moment.VOTED, to);
    } else if (request.kind() == RequestKind.VOTE) {
      receiver.promises().supports(request.nextTerm(), from, request.last());
      stage.elections.preVoted(to, request.nextTerm(), from);
    } else if (request.term() > 0) {
      receiver.promises().confirms(request.term(), ownTerm, termAtArrival, request.last());
      if (request.hasEntries()) {
        stage.logs.requireSynced(to, request.last());
      }
      if (request.kind() == RequestKind.SNAPSHOT) {
        stage.trace.count(
            ReplicaInvariants.isReplica(to) ? "snapshot notices to replicas" : "snapshot notices");
        stage.moment(Moment.SNAPSHOT, to);
      }
    }
  }

  /** Writes the frames of one direction. Returns true if their sender has ended the connection. */
  private boolean write(BlockingQueue<Optional<Held>> frames, String source, String target)
      throws InterruptedException {
    try {
      for (Optional<Held> next = frames.take(); next.isPresent(); next = frames.take()) {
        await(next.get(), source, target);
        next.get().write().run();
      }
      return true;
    } catch (IOException ended) {
      return false;
    }
  }

  private void await(Held frame, String source, String target)
      throws IOException, InterruptedException {
    Decision fate = frame.fate();
    // From the sending on, or the waits of a pipeline's frames would add up.
    long holdMillis =
        HOLD_MILLIS_MAX
            - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - frame.sentNanos()) / stage.tempo;
    switch (fate.verb()) {
      case Fates.BEFORE_NEXT_TERM -> stage.links.awaitTermAfter(target, frame.term(), holdMillis);
      case Fates.AFTER_NEXT_TERM -> {
        stage.links.awaitTermAfter(target, frame.term(), holdMillis);
        stage.links.delay(fate.millis());
      }
      case Fates.DROP -> {
        stage.links.delay(fate.millis());
        throw new EOFException("dropped");
      }
      case Fates.DELAY -> {
        stage.links.delay(fate.millis());
        awaitOpen(source, target);
      }
      default -> awaitOpen(source, target);
    }
  }

  /** Waits for the end of a cut. Connections then resume at different times, as in TCP. */
  private void awaitOpen(String source, String target) throws InterruptedException {
    if (stage.links.isCut(source, target)) {
      stage.links.awaitOpen(source, target);
      stage.hesitate(source + ">" + target + " resumes", HESITATION_MILLIS_MAX);
    }
  }

  @Override
  public void close() {
    try {
      far.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
