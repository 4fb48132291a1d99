package io.metastore.tools.terminal;

import io.metastore.api.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rows with the same cells: aligned columns on a terminal, lines of JSON on request, and otherwise
 * exact bytes between tabs, without a heading. Holds a bounded number of rows.
 */
public final class OutputTable implements AutoCloseable {
  /** Rows that are aligned with each other. Columns may grow after so many. */
  private static final int ROWS_MAX = 1000;

  /** Bytes that a terminal shows of a cell named {@code value}. */
  private static final int VALUE_BYTES_MAX = 60;

  /** A wider cell moves the rest of its own row only. */
  private static final int COLUMN_WIDTH_MAX = 80;

  private static final int CHARS_HELD_MAX = 1 << 20;

  private final CommandOutput output;
  private final List<Line> lines = new ArrayList<>();
  private int[] widths = {};
  private long charsHeld;
  private boolean alwaysAligned;

  private record Line(List<String> cells, TextStyle style) {}

  OutputTable(CommandOutput output) {
    this.output = output;
  }

  /** Gives the table its heading and its escapes also without a terminal, and returns it. */
  public OutputTable alwaysAligned() {
    alwaysAligned = true;
    return this;
  }

  /** Adds a row. */
  public void add(OutputRow row) {
    if (output.isJson()) {
      output.json(row);
    } else if (alwaysAligned || output.isTerminal()) {
      if (widths.length == 0) {
        widths = new int[row.cells().size()];
        hold(row.cells().keySet().stream().map(OutputTable::heading).toList(), TextStyle.BOLD);
      }
      List<String> cells = new ArrayList<>();
      row.cells().forEach((name, value) -> cells.add(shown(name, value)));
      hold(cells, row.style());
    } else {
      String separator = "";
      for (Object value : row.cells().values()) {
        output.exact(Bytes.of(separator));
        output.exact(value instanceof Bytes bytes ? bytes : Bytes.of(text(value)));
        separator = "\t";
      }
      output.line("");
    }
  }

  private static String heading(String name) {
    return name.replace('_', ' ').toUpperCase(Locale.ROOT);
  }

  private static String text(@Nullable Object value) {
    return value instanceof List<?> items
        ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
        : Objects.toString(value, "");
  }

  private static String shown(String name, @Nullable Object value) {
    if (!(value instanceof Bytes bytes)) {
      return SafeText.of(text(value));
    }
    return name.equals("value") ? beginning(bytes) : SafeText.key(bytes);
  }

  /** Returns the beginning of a value as one line. */
  public static String beginning(Bytes value) {
    if (value.size() <= VALUE_BYTES_MAX) {
      return SafeText.of(value);
    }
    ByteBuffer bytes = value.asByteBuffer();
    int end = VALUE_BYTES_MAX;
    // Not in the middle of a character.
    while (end > VALUE_BYTES_MAX - 3 && (bytes.get(end) & 0xc0) == 0x80) {
      end--;
    }
    return SafeText.of(Bytes.copyOf(bytes.limit(end))) + "… (" + value.size() + " bytes)";
  }

  private void hold(List<String> cells, TextStyle style) {
    for (int i = 0; i < widths.length; i++) {
      widths[i] = Math.clamp(width(cells.get(i)), widths[i], COLUMN_WIDTH_MAX);
      charsHeld += cells.get(i).length();
    }
    lines.add(new Line(cells, style));
    if (lines.size() == ROWS_MAX || charsHeld > CHARS_HELD_MAX) {
      close();
    }
  }

  private static int width(String text) {
    return text.codePoints().map(OutputTable::columns).sum();
  }

  private static int columns(int codePoint) {
    int type = Character.getType(codePoint);
    if (type == Character.NON_SPACING_MARK || type == Character.FORMAT) {
      return 0;
    }
    boolean kana = codePoint >= 0x3000 && codePoint <= 0x30ff;
    boolean hangul = codePoint >= 0xac00 && codePoint <= 0xd7a3;
    return kana
            || hangul
            || Character.isIdeographic(codePoint)
            || Character.isEmojiPresentation(codePoint)
        ? 2
        : 1;
  }

  /** Prints the rows that are held. */
  @Override
  public void close() {
    for (Line line : lines) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        String cell = line.cells().get(i);
        text.append(cell).repeat(' ', Math.max(0, widths[i] - width(cell)) + 2);
      }
      output.line(line.style(), text.toString().stripTrailing());
    }
    lines.clear();
    charsHeld = 0;
  }

  /** Returns the lines of a small table, whose columns are as wide as their widest cells. */
  public static List<String> aligned(List<List<String>> rows) {
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        int column = i;
        int width = rows.stream().mapToInt(any -> any.get(column).length()).max().orElse(0);
        line.append(row.get(i)).repeat(' ', width - row.get(i).length() + 2);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }
}
