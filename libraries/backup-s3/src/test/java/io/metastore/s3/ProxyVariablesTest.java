package io.metastore.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only decisions: nothing here opens a connection or looks up a name. */
final class ProxyVariablesTest {
  private static String route(String request, Map<String, String> environment) {
    return new ProxyVariables(environment)
        .proxyFor(URI.create(request))
        .map(proxy -> proxy.getHost() + ":" + ProxyVariables.port(proxy))
        .orElse("direct");
  }

  @Test
  void eachSchemeHasItsOwnVariable() {
    Map<String, String> both = Map.of("HTTPS_PROXY", " a:1 ", "HTTP_PROXY", "http://u:p@b/");
    assertEquals("a:1", route("https://s3.test", both));
    assertEquals("b:80", route("http://s3.test", both));
    assertEquals("direct", route("https://s3.test", Map.of("HTTP_PROXY", "b:2")));
    assertEquals("direct", route("http://s3.test", Map.of("HTTPS_PROXY", "a:1")));
    assertEquals(
        "c:3", route("https://s3.test", Map.of("HTTPS_PROXY", "a:1", "https_proxy", "c:3")));
    assertEquals("a:1", route("https://s3.test", Map.of("HTTPS_PROXY", "a:1", "https_proxy", "")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "s3.corp.test; localhost,.corp.test; true",
        "s3.corp.test; a.test , CORP.test ,; true",
        "S3.corp.test.; *.corp.test; true",
        "corp.test; corp.test; true",
        "s3.corp.test; *; true",
        "s3.corp.test; a.test|s3.corp.test; true",
        "s3.corp.test; s3.corp.test:443; true",
        "s3.corp.test:9000; .corp.test:9000; true",
        "s3.corp.test:9000; s3.corp.test:443; false",
        "s3.othercorp.test; corp.test; false",
        "s3.corp.test; s3.corp; false",
        "s3.corpxtest; corp.test; false",
        "s3.corp.test; ,,; false",
        "s3.corp.test; 192.0.2.0/24,[(,::x,/8; false",
        "192.0.2.7; 192.0.2.0/29; true",
        "192.0.2.8; 192.0.2.0/29; false",
        "192.0.2.7; 192.0.2.7; true",
        "192.0.2.7; 192.0.*; true",
        "192.0.2.7; 2001:db8::/0; false",
        "[2001:db8::1]; 2001:db8::/32; true",
        "[2001:db8::1]; 2001:0db8:0::1; true",
        "[2001:db8::1]:9000; [2001:db8::1]:9000; true",
        "localhost; a.test; true",
        "127.0.0.2; a.test; true",
        "[::1]; a.test; true"
      })
  void noProxyKeepsHostsAway(String host, String noProxy, boolean direct) {
    assertEquals(
        direct ? "direct" : "p:1",
        route("https://" + host, Map.of("HTTPS_PROXY", "p:1", "NO_PROXY", noProxy)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"socks5://u:hush@p:1", "https://u:hush@p", "http://u:hush hush@p", "p:hush"})
  void aProxyThatCannotBeUsedIsNotBypassed(String value) {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> route("https://s3.test", Map.of("HTTPS_PROXY", value)))
            .toString();
    assertTrue(message.contains("HTTPS_PROXY must") && !message.contains("hush"), message);
  }
}
