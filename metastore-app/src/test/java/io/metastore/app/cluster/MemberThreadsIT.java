package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.support.history.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the documented threads with those of servers. Both are texts like "virtual N/commit".
 */
final class MemberThreadsIT {
  private static final Path PAGE = Path.of("..", "docs", "internals", "threads.md");
  private static final Pattern ROW = Pattern.compile("\\| (.*?) \\| (virtual|platform) \\|.*");
  private static final Pattern NAME = Pattern.compile("(\\()?`(.*?)`");
  private static final Pattern DUMPED = Pattern.compile("#\\d+ \"(.*)\"( virtual)?.*");

  private record Documented(String glob, boolean always) {
    boolean matches(String thread) {
      return thread.matches(Pattern.quote(glob).replace("*", "\\E.*\\Q"));
    }
  }

  @Test
  void theTableHasTheThreadsOfRunningMembers(@TempDir Path folder) throws Exception {
    List<Documented> table = table();
    assertFalse(table.isEmpty());
    Set<String> threads = new TreeSet<>();
    try (ProcessCluster cluster = ProcessCluster.start(folder)) {
      for (String name : cluster.names()) {
        cluster.await(
            "a write", () -> cluster.client(name).run("k", new Action.Put("v")).isAcknowledged());
        threads.addAll(dump(name, cluster.process(name).pid(), folder.resolve(name + ".threads")));
      }
    }
    assertEquals(
        List.of(),
        threads.stream()
            .filter(thread -> table.stream().noneMatch(row -> row.matches(thread)))
            .toList(),
        "threads that the table lacks");
    assertEquals(
        List.of(),
        table.stream()
            .filter(row -> row.always() && threads.stream().noneMatch(row::matches))
            .toList(),
        "threads that no member has");
  }

  private static List<Documented> table() throws IOException {
    List<Documented> table = new ArrayList<>();
    for (String line : Files.readAllLines(PAGE)) {
      Matcher row = ROW.matcher(line);
      if (row.matches()) {
        NAME.matcher(row.group(1))
            .results()
            .forEach(
                name ->
                    table.add(
                        new Documented(row.group(2) + " " + name.group(2), name.group(1) == null)));
      }
    }
    return table;
  }

  private static List<String> dump(String member, long pid, Path file) throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process dumping =
        new ProcessBuilder(
                jcmd,
                "-J-Dsun.tools.attach.attachTimeout=120000",
                Long.toString(pid),
                "Thread.dump_to_file",
                file.toString())
            .start();
    assertEquals(0, dumping.waitFor());
    return Files.readAllLines(file).stream()
        .map(DUMPED::matcher)
        .filter(Matcher::matches)
        .map(
            thread ->
                (thread.group(2) == null ? "platform " : "virtual ")
                    + thread.group(1).replaceFirst("^" + member + "/", "N/"))
        .toList();
  }
}
