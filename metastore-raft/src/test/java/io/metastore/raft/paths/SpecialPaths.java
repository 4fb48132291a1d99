package io.metastore.raft.paths;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of the page on special paths, each with its line in the sources. Immutable. */
public final class SpecialPaths {
  /** Entered by the schedules of each run of {@code SimulationTest}. */
  public static final String SIMULATION = "simulation";

  /** Entered by a few of some thousand schedules of the simulation. */
  public static final String LONG_SIMULATION = "long simulation";

  /** Entered by nearly every schedule of the explorer. */
  public static final String EXPLORER = "explorer";

  /** Entered by some schedules of the explorer. */
  public static final String LONG_EXPLORER = "long explorer";

  /** No paths, for a copy of the classes that is not checked. */
  public static final SpecialPaths NONE = new SpecialPaths(List.of());

  static final Path ROOT = Path.of("..");

  private static final Path PAGE = ROOT.resolve("docs/internals/special-paths.md");
  private static final List<String> MODULES = List.of("metastore-raft", "third-party/ratis");
  private static final Pattern ROW =
      Pattern.compile("\\| (.+) \\| `(\\w+)`: `(.+)` \\| `?([\\w ]+)`? \\|");

  /**
   * Row of the page.
   *
   * @param line empty unless exactly one line of the class has the row's code
   */
  record Row(String path, String type, String enteredBy, Optional<Integer> line) {}

  private final List<Row> rows;

  private SpecialPaths(List<Row> rows) {
    this.rows = List.copyOf(rows);
  }

  /** Reads the page and the sources. */
  public static SpecialPaths read() {
    try {
      Map<String, Path> sources = new HashMap<>();
      for (String module : MODULES) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
          files.forEach(file -> sources.put(String.valueOf(file.getFileName()), file));
        }
      }
      List<Row> rows = new ArrayList<>();
      for (String text : Files.readAllLines(PAGE)) {
        Matcher row = ROW.matcher(text);
        if (row.matches()) {
          Path source = sources.get(row.group(2) + ".java");
          List<String> lines = source == null ? List.of() : Files.readAllLines(source);
          rows.add(new Row(row.group(1), row.group(2), row.group(4), line(lines, row.group(3))));
        } else if (text.startsWith("|") && text.contains("`: `")) {
          throw new IllegalStateException("not a row of " + PAGE + ": " + text);
        }
      }
      return new SpecialPaths(rows);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the number of the line with some code, or of the first one in the block it opens. */
  private static Optional<Integer> line(List<String> source, String code) {
    int[] found =
        IntStream.range(0, source.size()).filter(i -> source.get(i).contains(code)).toArray();
    if (found.length != 1) {
      return Optional.empty();
    }
    int index = found[0];
    while (source.get(index).endsWith("{") || source.get(index).strip().startsWith("//")) {
      index++;
      if (source.get(index).strip().matches("(if|for|while) .*")) {
        break; // its condition runs, but perhaps not its block
      }
    }
    return Optional.of(index + 1);
  }

  List<Row> rows() {
    return rows;
  }

  /** Returns a class, in which the listed lines record that they are entered. */
  public byte[] marked(String name, byte[] original) {
    if (!name.startsWith("io.metastore.raft.") && !name.startsWith("org.apache.ratis.")) {
      return original;
    }
    String type = name.substring(name.lastIndexOf('.') + 1).replaceFirst("\\$.*", "");
    Map<Integer, Integer> lines = new HashMap<>();
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      if (row.type().equals(type) && row.line().isPresent()) {
        lines.put(row.line().get(), i);
      }
    }
    return lines.isEmpty() ? original : Marking.rewrite(original, lines);
  }

  /**
   * Returns the paths of one kind that a copy of the classes has not entered.
   *
   * @param enteredBy text of the page's last column
   */
  public List<String> missed(ClassLoader copy, String enteredBy)
      throws ReflectiveOperationException {
    IntPredicate entered =
        (IntPredicate) copy.loadClass(Entered.class.getName()).getConstructor().newInstance();
    return IntStream.range(0, rows.size())
        .filter(i -> !entered.test(i))
        .mapToObj(rows::get)
        .filter(row -> row.enteredBy().equals(enteredBy) && row.line().isPresent())
        .map(row -> row.type() + ": " + row.path())
        .toList();
  }
}
