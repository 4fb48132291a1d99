package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.TestThread;
import io.metastore.support.bucket.S3Server;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The distribution behind a web proxy of the test, which opens no tunnel. */
@Tag("operations")
final class BucketProxyIT {
  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Test
  void theProxyGetsTheRequestAndItsPasswordAndItsRefusalIsExplained(@TempDir Path folder)
      throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      TestThread.start(() -> refuseAll(proxy));
      Map<String, String> variables = new HashMap<>(S3Server.variables());
      variables.put("https_proxy", "http://user:hush%21@127.0.0.1:" + proxy.getLocalPort());
      Command verify =
          Command.run(
              folder,
              variables,
              Command.metastore("snapshot", "verify", "s3://b/p?endpoint=https://s3.invalid"));
      assertEquals("CONNECT s3.invalid:443 HTTP/1.1", lines.getFirst());
      assertTrue(lines.contains("Proxy-authorization: Basic dXNlcjpodXNoIQ=="), lines::toString);
      assertTrue(verify.errors().contains("check HTTPS_PROXY"), verify::toString);
      assertFalse(verify.toString().contains("hush"), verify::toString);
    }
  }

  private void refuseAll(ServerSocket proxy) {
    while (!proxy.isClosed()) {
      try (Socket socket = proxy.accept()) {
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
            .lines()
            .takeWhile(line -> !line.isEmpty())
            .forEach(lines::add);
        socket
            .getOutputStream()
            .write(
                "HTTP/1.0 407 No\r\nProxy-Authenticate: Basic realm=\"a\"\r\n\r\n"
                    .getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        lines.add(e.toString());
      }
    }
  }
}
