package io.metastore.app.extremes;

import java.util.ArrayList;
import java.util.List;

/** Life of a set of keys with one lease: they are created, read in several ways, and removed. */
record Workload(Shape shape, List<Step> steps) {
  /** Sizes of a reply: a few network buffers, more than one piece, and all records. */
  private static final List<Integer> REPLY_BYTES = List.of(64 << 10, 3 << 20, Integer.MAX_VALUE);

  private static final List<Step.Query> RARER_QUERIES =
      List.of(
          Step.Query.SORTED_BY_KEY,
          Step.Query.SORTED_BY_VALUE,
          Step.Query.LEASE_KEYS,
          Step.Query.RENEWAL);

  /** The model copies all keys at each write. */
  private static final int WRITES_MAX = 2000;

  private static final int STREAM_RACES = 6;

  static Workload draw(Decks decks, Shape.Kind kind, int volumeBytes, Flags limits, boolean auth) {
    Shape shape = Shape.draw(decks, kind, volumeBytes, limits);
    Dealer dealer = new Dealer(decks, kind, shape, limits);
    List<Step> steps = new ArrayList<>();
    steps.add(dealer.fill());
    // Several threads share a stream, and small records allow the most attempts.
    for (int i = 0; i < (kind == Shape.Kind.MANY_KEYS ? STREAM_RACES : 1); i++) {
      steps.add(dealer.race(Step.Query.STREAM));
    }
    steps.add(dealer.race(decks.deal("unary race", List.of(Step.Query.GET, Step.Query.RANGE))));
    steps.add(dealer.read(Step.Query.GET));
    steps.add(dealer.read(Step.Query.STREAM));
    steps.add(
        dealer.read(decks.deal(kind + " list", List.of(Step.Query.RANGE, Step.Query.TXN_OF_GETS))));
    steps.add(dealer.read(decks.deal(kind + " query", RARER_QUERIES)));
    if (auth && decks.either("logins")) {
      steps.add(dealer.read(Step.Query.LOGIN));
    }
    if (decks.either(kind + " replay")) {
      steps.add(new Step.Replay(dealer.watchers("replay"), dealer.duringRead()));
    }
    steps.add(dealer.remove());
    return new Workload(shape, steps);
  }

  /** Returns the steps in groups that run together. Small reads of few clients go in pairs. */
  List<List<Step>> groups() {
    List<List<Step>> groups = new ArrayList<>();
    for (Step step : steps) {
      List<Step> last = groups.isEmpty() ? List.of() : groups.getLast();
      if (last.size() == 1 && isRace(last.getFirst()) && isRace(step)) {
        groups.set(groups.size() - 1, List.of(last.getFirst(), step));
      } else {
        groups.add(List.of(step));
      }
    }
    return groups;
  }

  private boolean isRace(Step step) {
    return step instanceof Step.Read read
        && read.keys() <= shape.keysWithin(REPLY_BYTES.getFirst())
        && read.readers().isFew()
        && !read.readers().slow()
        && read.meanwhile() == Disturbance.NOTHING;
  }

  /** Source of steps. Each kind of shape has its own decks, so that it meets every choice. */
  private record Dealer(Decks decks, Shape.Kind kind, Shape shape, Flags limits) {
    Step fill() {
      boolean batches = shape.keys() > WRITES_MAX || decks.either(kind + " batches");
      int putsEach = batches ? shape.putsMax(limits) : 1;
      Crowd writers =
          Crowd.draw(decks, kind + " writers").sharing(Math.ceilDiv(shape.keys(), putsEach));
      return new Step.Fill(putsEach, writers, watchers("fill"), Disturbance.draw(decks, "fill", 2));
    }

    /** Returns a read with a small reply, which few clients can repeat most often. */
    Step race(Step.Query query) {
      int keys = query == Step.Query.GET ? 1 : shape.keysWithin(REPLY_BYTES.getFirst());
      return new Step.Read(query, keys, Crowd.few(decks, "race").fast(), Disturbance.NOTHING);
    }

    Step read(Step.Query query) {
      String deck = kind + " " + query;
      int keys =
          switch (query) {
            case RENEWAL, LOGIN -> 0;
            case GET -> 1;
            case RANGE, STREAM, SORTED_BY_KEY, SORTED_BY_VALUE -> keys(deck);
            case TXN_OF_GETS -> Math.min(keys(deck), shape.getsMax(limits));
            case LEASE_KEYS -> shape.keys();
          };
      Crowd crowd = query == Step.Query.GET ? Crowd.many(decks, deck) : Crowd.draw(decks, deck);
      return new Step.Read(
          query, keys, keys == 0 ? crowd : crowd.receiving(keys, shape), duringRead());
    }

    Step remove() {
      List<Step.Removal> deletes =
          List.of(
              Step.Removal.DELETE,
              Step.Removal.DELETE_WITH_PREV_KV,
              shape.keys() > WRITES_MAX
                  ? Step.Removal.DELETE
                  : Step.Removal.DELETE_EACH_WITH_PREV_KV,
              Step.Removal.TXN_OF_RANGE_AND_DELETE);
      Step.Removal by =
          decks.either(kind + " revoke")
              ? Step.Removal.REVOKE
              : decks.deal(kind + " delete", deletes);
      Crowd writers =
          Crowd.draw(decks, kind + " removers")
              .sharing(by == Step.Removal.DELETE_EACH_WITH_PREV_KV ? shape.keys() : 1);
      return new Step.Remove(
          by, writers, watchers("removal"), Disturbance.draw(decks, "removal", 1));
    }

    Step.Watchers watchers(String of) {
      String deck = kind + " watchers of " + of;
      int keys = keys(deck);
      return new Step.Watchers(
          keys,
          decks.either(deck + " prev_kv"),
          decks.either(deck + " fragments"),
          Crowd.draw(decks, deck).receiving(keys, shape));
    }

    Disturbance duringRead() {
      return Disturbance.draw(decks, "read", 7);
    }

    private int keys(String deck) {
      return shape.keysWithin(decks.deal(deck + " reply", REPLY_BYTES));
    }
  }
}
