package io.metastore.tools.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.file.PrivateFiles;
import io.metastore.api.file.ShellWords;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
import io.metastore.tools.transfer.SavedText;
import io.metastore.tools.transfer.TightComments;
import io.metastore.tools.transfer.WholeFile;
import io.metastore.tools.transfer.YamlOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * File of named contexts. The settings of a context have the names of the flags.
 *
 * <pre>
 * current: prod
 * contexts:
 *   prod:
 *     endpoints: https://a:2379,https://b:2379
 *     user: alice
 * </pre>
 */
public final class ContextFile {
  private static final int CHARS_MAX = 1 << 20;

  private final Path path;
  private final Map<String, ClusterAccess> contexts = new TreeMap<>();
  private @Nullable String current;
  private Set<Integer> tightComments = Set.of();

  private ContextFile(Path path) {
    this.path = path;
  }

  /** Reads the user's file. If there is none, the result has no contexts. */
  public static ContextFile read(StandardStreams streams) throws IOException {
    Path home = Path.of(streams.variable("HOME").orElse(System.getProperty("user.home")));
    Path folder = streams.variable("XDG_CONFIG_HOME").map(Path::of).orElse(home.resolve(".config"));
    ContextFile file =
        new ContextFile(
            streams
                .variable("METASTORE_CONTEXTS_FILE")
                .map(Path::of)
                .orElse(folder.resolve("metastore/contexts.yaml")));
    if (Files.exists(file.path)) {
      file.parse(home);
      if (file.contexts.values().stream().anyMatch(ClusterAccess::hasPassword)
          && PrivateFiles.isShared(file.path)) {
        streams
            .err()
            .println(
                SafeText.of(
                    "metastore: others can read the passwords: chmod 600 "
                        + ShellWords.quoted(file.path.toString())));
      }
    }
    return file;
  }

  /** Returns the contexts by their names, sorted. */
  public Map<String, ClusterAccess> contexts() {
    return Collections.unmodifiableMap(contexts);
  }

  /** Returns the name of the context that commands use by default. */
  public Optional<String> current() {
    return Optional.ofNullable(current);
  }

  /** Returns a context, which must exist. */
  public ClusterAccess named(String name) {
    ClusterAccess context = contexts.get(name);
    if (context == null) {
      throw CommandFailure.usage(
          "there is no context " + name + " in " + path + "; it has " + contexts.keySet());
    }
    return context;
  }

  /** Adds or replaces a context, and saves the file. */
  public void set(String name, ClusterAccess context) throws IOException {
    contexts.put(name, context);
    save();
  }

  /** Makes a context the default, and saves the file. */
  public void use(String name) throws IOException {
    var _ = named(name);
    current = name;
    save();
  }

  /** Removes a context, and saves the file. */
  public void delete(String name) throws IOException {
    var _ = named(name);
    contexts.remove(name);
    if (name.equals(current)) {
      current = null;
    }
    save();
  }

  private void save() throws IOException {
    Map<String, Object> all = new LinkedHashMap<>();
    current().ifPresent(name -> all.put("current", name));
    Map<String, Object> settings = new LinkedHashMap<>();
    contexts.forEach((name, context) -> settings.put(name, new TreeMap<>(context.settings())));
    all.put("contexts", settings);
    PrivateFiles.createDirectories(Objects.requireNonNull(path.toAbsolutePath().getParent()));
    WholeFile.write(path, text -> text.write(YamlOutput.of(all)));
  }

  private void parse(Path home) throws IOException {
    Optional<Node> top;
    StringWriter text = new StringWriter();
    try (InputStream file = Files.newInputStream(path)) {
      new SavedText(file, path.toString(), CHARS_MAX).transferTo(text);
      top = new Compose(LoadSettings.builder().build()).composeReader(reader(text));
      tightComments = TightComments.lines(reader(text));
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
      throw CommandFailure.usage(
          path
              + ":"
              + line
              + ": is not YAML: "
              + e.getProblem()
              + SafeText.invisibleHint(text.toString()));
    } catch (YamlEngineException | IllegalArgumentException e) {
      throw CommandFailure.usage(
          path + ": is not YAML: " + e.getMessage() + SafeText.invisibleHint(text.toString()));
    }
    Map<String, Node> fields =
        top.map(node -> fields(node, List.of("current", "contexts"))).orElse(Map.of());
    Node all = fields.get("contexts");
    if (all != null) {
      fields(all, List.of()).forEach((name, node) -> contexts.put(name, context(node, home)));
    }
    Node name = fields.get("current");
    current = name == null || text(name).isEmpty() ? null : text(name);
  }

  /** The YAML library fails if a read ends within a surrogate pair. A decoder's reads never do. */
  private static Reader reader(StringWriter text) {
    return new InputStreamReader(new ByteArrayInputStream(text.toString().getBytes(UTF_8)), UTF_8);
  }

  private ClusterAccess context(Node node, Path home) {
    Map<String, String> settings = new HashMap<>();
    fields(node, ClusterAccess.SETTINGS)
        .forEach(
            (name, value) -> {
              String text = name.equals("endpoints") ? texts(value) : text(value);
              boolean secret =
                  name.equals("password") || (name.equals("user") && text.contains(":"));
              if (secret
                  && tightComments.contains(value.getEndMark().orElseThrow().getLine() + 1)) {
                throw mistake(value, TightComments.REFUSAL);
              }
              if (!text.isEmpty()) {
                settings.put(name, ClusterAccess.FILES.contains(name) ? file(text, home) : text);
              }
            });
    if (!settings.containsKey("endpoints")) {
      throw mistake(node, "a context needs endpoints");
    }
    return new ClusterAccess(settings);
  }

  private String file(String name, Path home) {
    return (name.startsWith("~/")
            ? home.resolve(name.substring(2))
            : path.toAbsolutePath().resolveSibling(name))
        .toString();
  }

  /**
   * Returns the fields of a mapping.
   *
   * @param known the allowed names; empty for any
   */
  private Map<String, Node> fields(Node node, List<String> known) {
    Map<String, Node> fields = new LinkedHashMap<>();
    if (node instanceof ScalarNode scalar && scalar.getValue().isEmpty()) {
      return fields;
    }
    if (!(node instanceof MappingNode mapping)) {
      throw mistake(node, "expected lines of the form name: value");
    }
    for (NodeTuple field : mapping.getValue()) {
      String name = text(field.getKeyNode());
      if (!known.isEmpty() && !known.contains(name)) {
        throw mistake(field.getKeyNode(), "unknown setting " + name + "; there are " + known);
      }
      if (fields.put(name, field.getValueNode()) != null) {
        throw mistake(field.getKeyNode(), name + " occurs twice: remove one");
      }
    }
    return fields;
  }

  /** Returns a scalar, or the scalars of a list with commas between them. */
  private String texts(Node node) {
    return node instanceof SequenceNode list
        ? String.join(",", list.getValue().stream().map(this::text).toList())
        : text(node);
  }

  /** Returns a scalar as it was typed. */
  private String text(Node node) {
    if (!(node instanceof ScalarNode scalar)) {
      throw mistake(node, "expected a text: put it in quotes");
    }
    // A tag or an anchor has a width, although its scalar is empty.
    boolean typed =
        !scalar.getStartMark().map(Mark::getIndex).equals(scalar.getEndMark().map(Mark::getIndex));
    if (scalar.isPlain() && (scalar.getValue().isEmpty() ? typed : hasOwnTag(scalar))) {
      throw mistake(node, "a value that begins with ! or & needs quotes");
    }
    return scalar.getValue();
  }

  private static boolean hasOwnTag(ScalarNode scalar) {
    // The library itself gives a tag to the text ${NAME}.
    return scalar.getTag().getValue().startsWith("!") && !scalar.getTag().equals(Tag.ENV_TAG);
  }

  private CommandFailure mistake(Node node, String reason) {
    int line = node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
    return CommandFailure.usage(path + ":" + line + ": " + reason);
  }
}
