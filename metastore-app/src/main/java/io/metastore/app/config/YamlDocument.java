package io.metastore.app.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.Scanner;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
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
  private static final String BLANKS = " \t";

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
    Optional<Node> top = compose(decode(content)).filter(node -> !isNull(node));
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

  /** Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. */
  private static String decode(byte[] content) {
    int mark = content.length < 2 ? 0 : (content[0] & 0xFF) << 8 | (content[1] & 0xFF);
    boolean wide = mark == 0xFEFF || mark == 0xFFFE;
    String text = new String(content, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  private Optional<Node> compose(String content) throws ConfigException {
    StringBuilder text = new StringBuilder(content);
    LoadSettings settings = LoadSettings.builder().setLabel(file).build();
    while (true) {
      try {
        Composer documents =
            new Composer(
                settings, new ParserImpl(settings, new StreamReader(settings, text.toString())));
        Optional<Node> first =
            documents.hasNext() ? Optional.of(documents.next()) : Optional.empty();
        if (hasMore(documents)) {
          warnings.add(file + ": only the first document counts, as in etcd; remove the ---");
        }
        return first;
      } catch (MarkedYamlEngineException e) {
        Optional<Mark> mark = e.getProblemMark();
        if (mark.isEmpty() || !replaceTabs(text, mark.get())) {
          String line = mark.map(at -> ":" + (at.getLine() + 1)).orElse("");
          throw new ConfigException(file + line + ": is not YAML: " + e.getProblem());
        }
      } catch (YamlEngineException e) {
        throw new ConfigException(file + ": is not YAML: " + e.getMessage());
      }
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

  /**
   * Replaces the tabs at which the library has stopped by spaces. YAML allows tabs between tokens,
   * but the library does not. Tabs in values stay, and so do those that would be an indentation.
   *
   * @return false if there is none to replace
   */
  private static boolean replaceTabs(StringBuilder text, Mark mark) {
    int at = text.offsetByCodePoints(0, mark.getIndex());
    int end = at;
    while (end < text.length() && BLANKS.indexOf(text.charAt(end)) >= 0) {
      end++;
    }
    while (at > 0 && at < end && BLANKS.indexOf(text.charAt(at - 1)) >= 0) {
      at--;
    }
    if (!text.substring(at, end).contains("\t")) {
      return false;
    }
    boolean first = text.substring(text.lastIndexOf("\n", at) + 1, at).isBlank();
    boolean last = end == text.length() || "#\r\n".indexOf(text.charAt(end)) >= 0;
    if (first && !last && !endsInBrackets(text.substring(0, at))) {
      return false;
    }
    text.replace(at, end, " ".repeat(end - at));
    return true;
  }

  /** Returns true if a text ends inside of brackets or braces, where indentation has no meaning. */
  private static boolean endsInBrackets(String text) {
    LoadSettings settings = LoadSettings.builder().build();
    Scanner tokens = new ScannerImpl(settings, new StreamReader(settings, text));
    int depth = 0;
    try {
      while (tokens.hasNext()) {
        switch (tokens.next().getTokenId()) {
          case FlowMappingStart, FlowSequenceStart -> depth++;
          case FlowMappingEnd, FlowSequenceEnd -> depth--;
          default -> {}
        }
      }
    } catch (YamlEngineException e) {
      // The text is not YAML in any case, which the caller reports.
      return false;
    }
    return depth > 0;
  }
}
