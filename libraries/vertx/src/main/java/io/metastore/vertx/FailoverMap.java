package io.metastore.vertx;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.host.LastingLog;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Map in which Vert.x lists the verticles that fail over, by their nodes. Thread-safe.
 *
 * <p>Vert.x assumes that a node never returns. One that does starts its verticles again, even if
 * another node has taken them over, and then lists both the old and the new deployments. So the
 * node that takes a deployment over leaves a mark, and the returning node undeploys what is marked.
 * A mark ends with the lease of its writer, so a verticle is only stopped while it runs elsewhere.
 */
final class FailoverMap extends AbstractMap<String, String> {
  private static final System.Logger LOG = LastingLog.of(FailoverMap.class);

  /** Fields of Vert.x's entries. */
  private static final String VERTICLES = "verticles";

  private static final String ID = "dep_id";

  private final Map<String, String> entries;
  private final Vertx vertx;
  private final String self;
  private final Metastore store;
  private final NodeKeys keys;
  private final Object lock = new Object();
  // Guarded by lock, like the next field. The deployment that has replaced a stopped one.
  private final Map<String, String> successors = new HashMap<>();
  private final Set<String> undeployed = new HashSet<>();

  FailoverMap(
      Map<String, String> entries, Vertx vertx, String self, Metastore store, NodeKeys keys) {
    this.entries = entries;
    this.vertx = vertx;
    this.self = self;
    this.store = store;
    this.keys = keys;
  }

  @Override
  public @Nullable String get(Object node) {
    return entries.get(node);
  }

  @Override
  public boolean containsKey(Object node) {
    return entries.containsKey(node);
  }

  @Override
  public Set<Entry<String, String>> entrySet() {
    return entries.entrySet();
  }

  @Override
  public @Nullable String put(String node, String entry) {
    if (keys.isDeferring()) {
      return null; // Vert.x writes its own entry again when it sees this node join.
    }
    return entries.put(node, node.equals(self) ? withoutCopies(new JsonObject(entry)) : entry);
  }

  /** Vert.x removes the entry of another node when it has deployed that node's verticles. */
  @Override
  public @Nullable String remove(Object node) {
    String entry = node.equals(self) ? null : entries.get(node);
    if (entry != null) {
      for (JsonObject verticle : verticles(new JsonObject(entry))) {
        CompletableFuture<Boolean> tried = new CompletableFuture<>();
        // After a failure, the keys repeat the write by themselves.
        keys.put(marks(node) + verticle.getString(ID), "", (none, failure) -> tried.complete(true));
        tried.join();
      }
    }
    return entries.remove(node);
  }

  private static String marks(Object node) {
    return KeyLayout.TAKEN_OVER + node + "/";
  }

  private static List<JsonObject> verticles(JsonObject entry) {
    return entry.getJsonArray(VERTICLES).stream().map(JsonObject.class::cast).toList();
  }

  /** Returns this node's entry with each verticle once, and stops those that run elsewhere. */
  private String withoutCopies(JsonObject entry) {
    List<JsonObject> verticles = new ArrayList<>(verticles(entry));
    if (verticles.isEmpty()) {
      return entry.encode();
    }
    List<String> taken =
        store.namespace(marks(self)).stream(Range.of(Keys.all()).keysOnly())
            .map(mark -> mark.keyText())
            .toList();
    synchronized (lock) {
      findSuccessors(verticles);
      taken.forEach(this::undeploy);
      verticles.removeIf(
          verticle ->
              successors.containsKey(verticle.getString(ID))
                  || undeployed.contains(verticle.getString(ID)));
    }
    return entry.put(VERTICLES, new JsonArray(verticles)).encode();
  }

  /** Pairs each stopped deployment with a later one of the same verticle and options. */
  private void findSuccessors(List<JsonObject> oldestFirst) {
    Set<String> running = vertx.deploymentIDs();
    JsonObject newest = oldestFirst.getLast();
    String id = newest.getString(ID);
    // Vert.x writes the entry after each deployment, so only the last one can be new.
    if (running.contains(id) && !successors.containsValue(id)) {
      oldestFirst.stream()
          .filter(old -> isSame(old, newest))
          .map(old -> old.getString(ID))
          .filter(old -> !running.contains(old) && !successors.containsKey(old))
          .findFirst()
          .ifPresent(old -> successors.put(old, id));
    }
  }

  private static boolean isSame(JsonObject one, JsonObject other) {
    return Objects.equals(one.getValue("verticle_name"), other.getValue("verticle_name"))
        && Objects.equals(one.getValue("options"), other.getValue("options"));
  }

  private void undeploy(String id) {
    String successor = successors.get(id);
    if (successor != null) {
      undeploy(successor);
    } else if (undeployed.add(id) && vertx.deploymentIDs().contains(id)) {
      LOG.log(System.Logger.Level.INFO, "stopping {0}, which another instance has taken over", id);
      vertx
          .undeploy(id)
          .onFailure(e -> LOG.log(System.Logger.Level.WARNING, "a verticle did not stop", e));
    }
  }
}
