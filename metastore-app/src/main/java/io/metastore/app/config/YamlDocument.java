package io.metastore.app.config;

import io.metastore.tools.terminal.SafeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Structure of a YAML file as etcd sees it. Scalars stay the text that was typed, because only the
 * setting knows whether {@code 1.10} is a number. As in etcd, only the first document counts, keys
 * have any case, and the last of equal keys wins. For one thread.
 */
final class YamlDocument {
  /**
   * Key of a mapping with its value.
   *
   * @param key in lower case
   * @param line line of the key, from 1
   */
  record Entry(String key, int line, Node value) {}

  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
  private static final String MERGE = "<<";

  /**
   * Finds tabs between tokens, which YAML and etcd allow, but the library does not. The group has
   * what must stay: a text in quotes, or blanks within a value.
   */
  private static final Pattern TAB =
      Pattern.compile(
          "(\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'[^'\\n]*+'|(?<=[^\\s:,\\[{-])[ \\t]++(?=[^\\s#:,\\]}]))|\\t");

  /** Most merges in a file. An anchor can be merged into itself. */
  private static final int MERGES_MAX = 1000;

  private final String file;
  private final List<String> warnings = new ArrayList<>();
  private int merges;

  /** Creates the reader of a file, whose name is for messages. */
  YamlDocument(String file) {
    this.file = file;
  }

  /** Returns what was passed over so far, one line each. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the entries at the top of the file. */
  List<Entry> entries(byte[] content) throws ConfigException {
    Optional<Node> top = compose(content).filter(node -> !isNull(node));
    if (top.isEmpty()) {
      return List.of();
    }
    if (top.get() instanceof MappingNode mapping) {
      return entries(mapping);
    }
    throw new ConfigException(file + ": must be a mapping, like \"name: default\"");
  }

  /** Returns the entries of a mapping, with those that it merges by {@code <<}. */
  List<Entry> entries(MappingNode mapping) throws ConfigException {
    Map<String, Entry> entries = new LinkedHashMap<>();
    Map<String, Integer> written = new LinkedHashMap<>();
    for (NodeTuple tuple : mapping.getValue()) {
      int line = line(tuple.getKeyNode());
      if (!(tuple.getKeyNode() instanceof ScalarNode scalar)) {
        throw new ConfigException(
            file + ":" + line + ": a key must be a name; is a template not filled in?");
      }
      String key = scalar.getValue().toLowerCase(Locale.ROOT);
      if (key.equals(MERGE)) {
        // In YAML a key before the merge would win. In etcd it does not.
        merged(tuple.getValueNode(), line).forEach(entry -> entries.put(entry.key(), entry));
        continue;
      }
      Integer earlier = written.put(key, line);
      if (earlier != null) {
        warnings.add(
            file
                + ":"
                + earlier
                + ": "
                + key
                + " is ignored, because it is set again in line "
                + line);
      }
      entries.put(key, new Entry(key, line, tuple.getValueNode()));
    }
    return List.copyOf(entries.values());
  }

  /** Returns the entries of one or several mappings. Those that win are last. */
  private List<Entry> merged(Node value, int line) throws ConfigException {
    List<Entry> entries = new ArrayList<>();
    for (Node node : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
      if (!(node instanceof MappingNode mapping) || ++merges > MERGES_MAX) {
        throw new ConfigException(file + ":" + line + ": << must name other mappings");
      }
      entries.addAll(0, entries(mapping));
    }
    return entries;
  }

  /** Returns true if a node stands for no value. */
  static boolean isNull(Node node) {
    return node instanceof ScalarNode scalar
        && (scalar.getTag().equals(Tag.NULL)
            || (scalar.isPlain() && NULLS.contains(scalar.getValue())));
  }

  private static int line(Node node) {
    return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }

  private Optional<Node> compose(byte[] content) throws ConfigException {
    // One buffer for all, because the library fails if a buffer ends within a surrogate pair.
    LoadSettings settings =
        LoadSettings.builder().setLabel(file).setBufferSize(content.length).build();
    StringWriter whole = new StringWriter();
    try (Reader saved = new YamlUnicodeReader(new ByteArrayInputStream(content))) {
      saved.transferTo(whole);
      String text =
          TAB.matcher(whole.toString()).replaceAll(found -> found.group(1) == null ? " " : "$1");
      Composer documents =
          new Composer(settings, new ParserImpl(settings, new StreamReader(settings, text)));
      Optional<Node> first = documents.hasNext() ? Optional.of(documents.next()) : Optional.empty();
      if (hasMore(documents)) {
        warnings.add(file + ": only the first document counts, as in etcd; remove the ---");
      }
      return first;
    } catch (IOException e) {
      throw new ConfigException(file + ": is not UTF-8: save the file as UTF-8");
    } catch (ReaderException e) {
      throw new ConfigException(
          "%s: has the control character U+%04X: remove it, or save the file as UTF-8"
              .formatted(file, e.getCodePoint()));
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(at -> at.getLine() + 1).orElse(1);
      String text = whole.toString();
      boolean tab = text.lines().skip(line - 1L).limit(1).anyMatch(one -> one.matches(" *\t.*"));
      String hint = tab ? "; indent with spaces, not with tabs" : SafeText.invisibleHint(text);
      throw new ConfigException(file + ":" + line + ": is not YAML: " + e.getProblem() + hint);
    } catch (YamlEngineException | IllegalArgumentException e) {
      // The second is the library's answer to some escapes.
      throw new ConfigException(file + ": is not YAML: " + e.getMessage());
    }
  }

  private static boolean hasMore(Composer documents) {
    try {
      return documents.hasNext() && !isNull(documents.next());
    } catch (YamlEngineException e) {
      // etcd does not read so far.
      return true;
    }
  }
}
