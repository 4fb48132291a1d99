package io.metastore.vertx;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Range;
import io.metastore.api.WatchEvent;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.vertx.core.Completable;
import io.vertx.core.VertxException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the event bus needs to send a message: the consumers of an address, and the host and port of
 * their nodes. During an outage of the store, the answers come from the cache. Local consumers are
 * not in the store. Thread-safe.
 */
final class Subscriptions implements PrefixCache.Listener {

  private static final Duration CONTACT_CHECK = Duration.ofSeconds(1);
  private static final Pattern CONSUMER =
      Pattern.compile(KeyLayout.CONSUMERS + "(?<address>[^/]*)/(?<node>[^/]+)/(?<seq>-?\\d+)");

  private final Metastore store;
  private final PrefixCache live;
  private final String nodeId;
  private final NodeKeys own;
  private final Supplier<RegistrationListener> listener;
  // Held while Vert.x gets an update, so that an older list never replaces a newer one.
  private final Object updating = new Object();
  // This node's local consumers by their addresses, and those that began while the store was full.
  private final Map<String, Set<RegistrationInfo>> locals = new ConcurrentHashMap<>();

  Subscriptions(
      Metastore store,
      PrefixCache live,
      String nodeId,
      NodeKeys own,
      Supplier<RegistrationListener> listener) {
    this.store = store;
    this.live = live;
    this.nodeId = nodeId;
    this.own = own;
    this.listener = listener;
  }

  void publish(NodeInfo info, Completable<Void> done) {
    JsonObject json =
        new JsonObject()
            .put("host", info.host())
            .put("port", info.port())
            .put("metadata", info.metadata());
    own.put(KeyLayout.ADDRESSES + nodeId, json.encode(), done);
  }

  /** Returns the host and port of a node. Blocks if the cache does not have them yet. */
  NodeInfo info(String node) {
    String key = KeyLayout.ADDRESSES + node;
    KeyValue entry =
        live.get(key)
            .or(() -> store.get(key))
            .orElseThrow(() -> new VertxException(node + " is not a node of the cluster", true));
    JsonObject json = new JsonObject(entry.valueText());
    return new NodeInfo(
        json.getString("host"), json.getInteger("port"), json.getJsonObject("metadata"));
  }

  void add(String address, RegistrationInfo consumer, Completable<Void> done) {
    if (consumer.localOnly()) {
      changeLocals(address, present -> present.add(consumer));
      done.succeed();
    } else {
      if (own.isDeferring()) {
        changeLocals(address, present -> present.add(consumer));
      }
      own.put(key(address, consumer), "", done);
    }
  }

  void remove(String address, RegistrationInfo consumer, Completable<Void> done) {
    if (consumer.localOnly()) {
      changeLocals(address, present -> present.remove(consumer));
      done.succeed();
    } else {
      if (locals.containsKey(address)) {
        changeLocals(address, present -> present.remove(consumer));
      }
      own.remove(key(address, consumer), done);
    }
  }

  private void changeLocals(String address, Consumer<Set<RegistrationInfo>> change) {
    locals.compute(
        address,
        (same, former) -> {
          Set<RegistrationInfo> present = former == null ? ConcurrentHashMap.newKeySet() : former;
          change.accept(present);
          return present.isEmpty() ? null : present;
        });
    update(address);
  }

  /** Reads the consumers of an address, and blocks for that. */
  List<RegistrationInfo> consumers(String address) throws InterruptedException {
    return withLocals(address, stored(address));
  }

  private List<RegistrationInfo> withLocals(String address, List<RegistrationInfo> stored) {
    Set<RegistrationInfo> all = new LinkedHashSet<>(stored);
    all.addAll(locals.getOrDefault(address, Set.of()));
    return new ArrayList<>(all);
  }

  private List<RegistrationInfo> stored(String address) throws InterruptedException {
    String prefix = prefix(address);
    if (!live.isInTouch()) {
      return parse(live.entries(prefix));
    }
    try {
      // Not the cache: a consumer whose registration has completed must get the first message.
      return parse(onceCached(store.range(Range.of(Keys.prefix(prefix))).entries()));
    } catch (UnavailableException | UnknownOutcomeException e) {
      return parse(live.entries(prefix));
    }
  }

  /**
   * Waits until the cache has caught up with some entries, and returns those that it has. Vert.x
   * replaces them by each later update from the cache, which therefore must not be older.
   */
  private List<KeyValue> onceCached(List<KeyValue> entries) throws InterruptedException {
    long newest = entries.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
    boolean reached = false;
    while (!reached && live.isInTouch()) {
      reached = live.awaitRevision(newest, CONTACT_CHECK);
    }
    return entries.stream().filter(entry -> live.get(entry.key()).isPresent()).toList();
  }

  @Override
  public void changed(PrefixCache.Change change) {
    Set<String> addresses = new LinkedHashSet<>();
    for (WatchEvent event : change.events()) {
      String key = event.key().utf8();
      Matcher consumer = CONSUMER.matcher(key);
      boolean isConsumer = consumer.matches();
      if (isConsumer) {
        addresses.add(KeyLayout.unescape(consumer.group("address")));
      }
      if (isConsumer
          ? consumer.group("node").equals(nodeId)
          : key.equals(KeyLayout.ADDRESSES + nodeId)) {
        own.observed(key, event instanceof WatchEvent.Stored);
      }
    }
    addresses.forEach(this::update);
  }

  /** Tells Vert.x the consumers of an address, if Vert.x has asked for them before. */
  private void update(String address) {
    RegistrationListener bus = listener.get();
    synchronized (updating) {
      if (bus.wantsUpdatesFor(address)) {
        bus.registrationsUpdated(
            new RegistrationUpdateEvent(
                address, withLocals(address, parse(live.entries(prefix(address))))));
      }
    }
  }

  private static String prefix(String address) {
    return KeyLayout.CONSUMERS + KeyLayout.escape(address) + "/";
  }

  private static String key(String address, RegistrationInfo consumer) {
    return prefix(address) + consumer.nodeId() + "/" + consumer.seq();
  }

  private static List<RegistrationInfo> parse(List<KeyValue> entries) {
    List<RegistrationInfo> consumers = new ArrayList<>();
    for (KeyValue entry : entries) {
      Matcher key = CONSUMER.matcher(entry.keyText());
      if (key.matches()) {
        consumers.add(
            new RegistrationInfo(key.group("node"), Long.parseLong(key.group("seq")), false));
      }
    }
    return consumers;
  }
}
