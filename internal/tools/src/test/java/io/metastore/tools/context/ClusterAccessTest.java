package io.metastore.tools.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterAccessTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  @TempDir private Path home;

  private static Map<String, String> pairs(String text) {
    Map<String, String> pairs = new HashMap<>();
    Pattern.compile("(\\S+)=(\\S+)")
        .matcher(text)
        .results()
        .forEach(pair -> pairs.put(pair.group(1), pair.group(2)));
    return pairs;
  }

  private StandardStreams streams(String variables) {
    Map<String, String> environment = pairs(variables);
    environment.put("HOME", home.toString());
    return StandardStreams.detached(
        OutputStream.nullOutputStream(), new PrintStream(err, true, UTF_8), environment);
  }

  private Path write(String text) throws IOException {
    Path folder = Files.createDirectories(home.resolve(".config/metastore"));
    return Files.writeString(folder.resolve("contexts.yaml"), text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|''|endpoints=a:1 user=al password=pa",
        "context=b|ETCDCTL_ENDPOINTS=e:1 ETCDCTL_USER=x:y|endpoints=b:1 user=bo",
        "''|METASTORE_CONTEXT=b ETCDCTL_ENDPOINTS=e:1 ETCDCTL_PASSWORD=p|endpoints=b:1 user=bo password=p",
        "context=b endpoints=f:1|''|endpoints=f:1 user=bo",
        "context=a endpoints=f:1 password=q|''|endpoints=f:1 user=al password=q",
        "context=a endpoints=http://A:1/|''|endpoints=http://A:1/ user=al password=pa",
        "endpoints=f:1|ETCDCTL_ENDPOINTS=e:1 ETCDCTL_USER=x:y|endpoints=f:1 user=x password=y",
        "endpoints=f:1|METASTORE_CONTEXT=a|endpoints=f:1",
        "''|ETCDCTL_ENDPOINTS=e:1 ETCDCTL_COMMAND_TIMEOUT=3s|endpoints=e:1 command-timeout=3s",
        "endpoints=f:1|ETCDCTL_USER=x:y:z ETCDCTL_CACERT=c|endpoints=f:1 user=x password=y:z cacert=c",
        "user=other|''|endpoints=a:1 user=other",
        "endpoints=f:1 user=u|ETCDCTL_PASSWORD=p|endpoints=f:1 user=u password=p",
      })
  void credentialsReachOnlyTheirOwnCluster(String flags, String variables, String expected)
      throws IOException {
    write(
        """
        current: a
        contexts:
          a: {endpoints: 'a:1', user: 'al:pa'}
          b: {endpoints: 'b:1', user: bo}
        """);
    Map<String, String> typed = pairs(flags);
    String context = typed.remove("context");

    assertEquals(
        pairs(expected), new ClusterAccess(typed).complete(context, streams(variables)).settings());
  }

  @Test
  void aTypedFileIsReadAndSavedForItsOwnerOnly() throws IOException {
    Path file =
        write(
            """
            \ufeffcontexts:
              1.10:
                endpoints:
                - a:1
                - b:2
                password: 007
                cacert: ~/ca.pem
                cert:
            """
                .replace("\n", "\r\n"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

    ContextFile.read(streams("")).use("1.10");

    assertTrue(err.toString(UTF_8).contains("chmod 600"), err::toString);
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    assertEquals(
        Map.of("endpoints", "a:1,b:2", "password", "007", "cacert", home + "/ca.pem"),
        new ClusterAccess(Map.of()).complete(null, streams("")).settings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "contexts:;  a:;    endpoint: x|:3: unknown setting endpoint",
        "contexts:;  a:;    user: x|:3: a context needs endpoints",
        "current: a;current: b|:2: current occurs twice",
        "contexts:;\ta: 1|:2: is not YAML",
        "contexts:;  a:;    password: #x|:3: # begins a comment",
        "contexts:;  a:;    password: x #y|:3: # begins a comment",
        "contexts:;  a:;    password: !x|:3: a value that begins with ! or &",
        "contexts:;  a:;    password: &x|:3: a value that begins with ! or &",
        "contexts:;  a:;    password: [x]|:3: expected a text",
        "current:\u00a0a;contexts: {}|the file has the invisible character U+00A0",
        "current: gone|there is no context gone",
      })
  void aMistakeIsNamed(String lines, String part) throws IOException {
    write(lines.replace(';', '\n'));
    CommandFailure failure =
        assertThrows(
            CommandFailure.class, () -> new ClusterAccess(Map.of()).complete(null, streams("")));
    assertTrue(String.valueOf(failure.getMessage()).contains(part), failure::getMessage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://b:1", "https://a:1,https://b:1", "http://a:1", "a:1", ""})
  void aContextRefusesOtherEndpoints(String endpoints) throws IOException {
    write("contexts: {a: {endpoints: 'https://a:1', user: 'al:pa'}}");
    ClusterAccess typed = new ClusterAccess(Map.of("endpoints", endpoints));
    assertThrows(CommandFailure.class, () -> typed.complete("a", streams("")));
  }

  @Test
  void anyCommentMayFollowAnEndpoint() throws IOException {
    write("current: a #usual\ncontexts:\n  a:\n    endpoints: a:1 #staging\n");
    assertEquals(
        Map.of("endpoints", "a:1"),
        new ClusterAccess(Map.of()).complete(null, streams("")).settings());
  }

  @Test
  void someCommandsTakeAContextOnlyFromAFlag() throws IOException {
    write("current: a\ncontexts:\n  a:\n    endpoints: a:1\n");
    ClusterAccess none = new ClusterAccess(Map.of());
    assertEquals(List.of("a:1"), none.complete(null, streams("")).endpoints());
    assertEquals(List.of("a:1"), none.completeNamed("a", streams("")).endpoints());
    for (String variables : List.of("", "METASTORE_CONTEXT=a", "ETCDCTL_ENDPOINTS=e:1")) {
      assertEquals(
          List.of("127.0.0.1:2379"), none.completeNamed(null, streams(variables)).endpoints());
    }
  }
}
