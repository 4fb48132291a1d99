package io.metastore.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of an audit log on standard output. A failed restore writes a line, and then its error. */
final class AuditOutputIT {
  @TempDir private Path folder;

  private void restore(String log, String redirection) throws Exception {
    List<String> line = new ArrayList<>(List.of("bash", "-c", "\"$@\" " + redirection, "bash"));
    line.addAll(List.of(Command.metastore("snapshot", "restore", "absent", "--audit-log", log)));
    assertEquals(1, Command.run(folder, Map.of(), line.toArray(String[]::new)).exitCode());
  }

  private static void assertBothLines(String output) {
    assertTrue(
        output.matches("(?s)\\{\"time\":[^\n]*\"SnapshotRestore\"[^\n]*}\nmetastore: .*"), output);
  }

  @Test
  void aSocketGetsTheLines() throws Exception {
    try (ServerSocket journal = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      restore("/dev/stdout", ">/dev/tcp/127.0.0.1/" + journal.getLocalPort() + " 2>&1");
      try (Socket output = journal.accept()) {
        assertBothLines(new String(output.getInputStream().readAllBytes(), UTF_8));
      }
    }
  }

  @Test
  void theLinesStayWholeInASharedFile() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("audit.log"), Path.of("/dev/stderr"));
    restore(link.toString(), "2>output");
    assertBothLines(Files.readString(folder.resolve("output")));
  }
}
