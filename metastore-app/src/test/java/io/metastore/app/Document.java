package io.metastore.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Node of a YAML or JSON document. A path that leads nowhere gives an absent node.
 *
 * @param value map, list or scalar; null if the node is absent
 */
public record Document(@Nullable Object value) {
  private static Load loader() {
    return new Load(LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build());
  }

  /** Parses one document. */
  public static Document parse(String text) {
    return new Document(loader().loadFromString(text));
  }

  /** Reads a file with one document. */
  public static Document read(Path file) throws IOException {
    return parse(Files.readString(file));
  }

  /** Parses a stream of YAML documents, and leaves out the empty ones. */
  public static List<Document> parseAll(String text) {
    List<Document> all = new ArrayList<>();
    loader().loadAllFromString(text).forEach(value -> all.add(new Document(value)));
    return all.stream().filter(Document::exists).toList();
  }

  /** Follows keys and indexes, as in {@code at("spec", "containers", 0, "name")}. */
  public Document at(Object... path) {
    Object node = value;
    for (Object step : path) {
      if (node instanceof List<?> list && step instanceof Integer index) {
        node = index < list.size() ? list.get(index) : null;
      } else {
        node = node instanceof Map<?, ?> map ? map.get(step) : null;
      }
    }
    return new Document(node);
  }

  /** Returns false if the node is absent or null. */
  public boolean exists() {
    return value != null;
  }

  /** Returns the scalar at a path as text. It must exist. */
  public String text(Object... path) {
    Object found = at(path).value();
    if (found == null || found instanceof Map || found instanceof List) {
      throw new IllegalStateException("no scalar at " + List.of(path) + " in " + value);
    }
    return found.toString();
  }

  /** Returns the elements of the list at a path; none if the list is absent. */
  public List<Document> list(Object... path) {
    Object found = at(path).value();
    return found == null ? List.of() : ((List<?>) found).stream().map(Document::new).toList();
  }

  /** Returns the scalars of the list at a path as texts; none if the list is absent. */
  public List<String> texts(Object... path) {
    return list(path).stream().map(Document::text).toList();
  }

  /** Returns the keys of the map at a path, in their order; none if the map is absent. */
  public List<String> keys(Object... path) {
    Object found = at(path).value();
    return found == null
        ? List.of()
        : ((Map<?, ?>) found).keySet().stream().map(String::valueOf).toList();
  }
}
