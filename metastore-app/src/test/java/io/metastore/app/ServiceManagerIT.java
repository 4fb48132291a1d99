package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packed server under a service manager, whose part a script plays. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ServiceManagerIT {
  /** Perl, because every Debian has it. */
  private static final Path PERL = Path.of("/usr/bin/perl");

  private static final String LISTENER =
      """
      use Socket;
      $| = 1;
      socket(S, AF_UNIX, SOCK_DGRAM, 0) or die $!;
      bind(S, pack('S', AF_UNIX) . $ARGV[0] =~ s/^@/\\0/r) or die $!;
      print "listening\\n";
      print $message while defined recv(S, $message, 4096, 0);
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serverReportsItsStartItsLifeAndItsStop(boolean isAbstract) throws Exception {
    Installed.require(PERL, "perl-base");
    String socket = isAbstract ? "@" + UUID.randomUUID() : folder.resolve("notify").toString();
    Process manager =
        new ProcessBuilder(PERL.toString(), "-e", LISTENER, socket)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader heard = manager.inputReader()) {
      linesUntil(heard, "listening");
      Map<String, String> unit = Map.of("NOTIFY_SOCKET", socket, "WATCHDOG_USEC", "300000");
      try (ServerProcess server =
          ServerProcess.launch(folder, FreePorts.next(), unit, "--storage=memory")) {
        List<String> start = linesUntil(heard, "READY=1");
        assertTrue(start.contains("EXTEND_TIMEOUT_USEC=60000000"), start::toString);
        assertEquals(200, status("http://" + server.endpoint() + "/livez"));
        linesUntil(heard, "STATUS=serving as leader");
        linesUntil(heard, "WATCHDOG=1");
        server.terminate();
        linesUntil(heard, "STOPPING=1");
        assertEquals(0, server.exitCode());
        assertFalse(server.errors().contains("WARNING"), server.errors());
      }
    } finally {
      manager.destroyForcibly();
    }
  }

  private static List<String> linesUntil(BufferedReader heard, String last) throws IOException {
    List<String> lines = new ArrayList<>();
    while (!lines.contains(last)) {
      String line = heard.readLine();
      assertNotNull(line, () -> "ended without " + last + ": " + lines);
      lines.add(line);
    }
    return lines;
  }

  private static int status(String url) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }
}
