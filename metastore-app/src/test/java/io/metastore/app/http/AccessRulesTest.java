package io.metastore.app.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessRulesTest {
  private static final String ORIGIN = "origin: https://good.example\r\n";
  private static final String SOCKET =
      "connection: upgrade|upgrade: websocket|sec-websocket-version: 13|sec-websocket-key: eA==";

  private static String answer(Set<String> hosts, Set<String> origins, String request) {
    EmbeddedChannel channel = new EmbeddedChannel();
    new HttpConnections(
            new AccessRules(
                hosts,
                origins,
                Set.of("own.example"),
                exchange -> exchange.reply(HttpReply.text(200, "ok"))))
        .configure(channel.pipeline());
    channel.writeInbound(Unpooled.copiedBuffer(request + "\r\n", StandardCharsets.US_ASCII));
    channel.runPendingTasks();
    StringBuilder text = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      text.append(part.toString(StandardCharsets.US_ASCII));
      part.release();
    }
    return text.toString();
  }

  private static String answer(Set<String> origins, String request) {
    return answer(Set.of(), origins, request);
  }

  @ParameterizedTest
  @CsvSource({
    "db.example:2379,200",
    "DB.example,200",
    "'[::1]:2379',200",
    "evil.example:2379,421",
    "'',421"
  })
  void unknownHostsAreRefused(String host, int status) {
    String response =
        answer(Set.of("db.example", "::1"), Set.of(), "GET / HTTP/1.1\r\nhost: " + host + "\r\n");
    assertEquals(Integer.toString(status), response.substring(9, 12));
  }

  @Test
  void aStarPermitsEveryHostAndOrigin() {
    String response = answer(Set.of("*"), Set.of("*"), "GET / HTTP/1.1\r\nhost: x\r\n" + ORIGIN);
    assertTrue(response.startsWith("HTTP/1.1 200 "), response);
    assertTrue(response.contains("access-control-allow-origin: *\r\n"), response);
  }

  @Test
  void onlyPermittedOriginsMayReadResponses() {
    String request = "GET / HTTP/1.1\r\nhost: x\r\n" + ORIGIN;
    String good = answer(Set.of("https://good.example"), request);
    assertTrue(good.contains("access-control-allow-origin: https://good.example\r\n"), good);
    String other = answer(Set.of("https://other.example"), request);
    assertTrue(other.startsWith("HTTP/1.1 403 "), other);
    assertFalse(other.contains("access-control"), other);
  }

  @Test
  void aBrowserMayAskFirst() {
    String response =
        answer(Set.of("https://good.example"), "OPTIONS /any HTTP/1.1\r\nhost: x\r\n" + ORIGIN);
    assertTrue(response.startsWith("HTTP/1.1 200 "), response);
    assertTrue(response.contains("access-control-allow-methods: POST, GET"), response);
  }

  @Test
  void aWriteOfAnotherOriginIsRefused() {
    Set<String> origins = Set.of("https://other.example");
    String form = "POST /leases HTTP/1.1\r\nhost: good.example\r\ncontent-length: 0\r\n";
    assertTrue(answer(origins, form).startsWith("HTTP/1.1 200 "), "not from a browser");
    assertTrue(answer(origins, form + ORIGIN).startsWith("HTTP/1.1 200 "), "of the same host");
    String other = form + "origin: https://evil.example\r\n";
    assertTrue(answer(origins, other).startsWith("HTTP/1.1 403 "));
  }

  /** Sends a request to a port with default rules. A bar separates the headers. */
  private static String byDefault(String method, String host, String headers) {
    String lines =
        headers
            .replace("BROWSER", "user-agent: Mozilla/5.0|accept-language: en")
            .replace("SOCKET", SOCKET)
            .replace("|", "\r\n");
    return answer(Set.of(), method + " / HTTP/1.1\r\nhost: " + host + "\r\n" + lines + "\r\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          GET     ; 127.0.0.1:2379 ; BROWSER|origin: http://page.example|sec-fetch-site: cross-site
          GET     ; localhost:2379 ; BROWSER|sec-fetch-site: same-site|sec-fetch-dest: script
          GET     ; localhost:2379 ; BROWSER|sec-fetch-site: cross-site|sec-fetch-dest: iframe
          POST    ; localhost:2379 ; BROWSER|sec-fetch-site: cross-site|sec-fetch-dest: document
          GET     ; 10.0.0.1:2379  ; BROWSER|origin: http://10.0.0.1:8080
          OPTIONS ; 10.0.0.1:2379  ; BROWSER|origin: http://page.example
          POST    ; 10.0.0.1:2379  ; BROWSER|origin: null
          POST    ; own.example    ; BROWSER|origin: http://own.example:8080
          OPTIONS ; own.example    ; BROWSER|origin: http://own.example:8080|access-control-request-method: PUT
          GET     ; own.example    ; BROWSER|SOCKET|origin: http://own.example:8080
          PUT     ; localhost      ; BROWSER|origin: http://localhost:8080|sec-fetch-site: same-site
          GET     ; 10.0.0.1:2379  ; BROWSER|SOCKET|origin: https://page.example
          GET     ; 10.0.0.1:2379  ; user-agent: curl|accept-language: en|SOCKET|origin: null
          """)
  void foreignPagesAreRefusedByDefault(String method, String host, String headers) {
    String response = byDefault(method, host, headers);
    assertTrue(response.startsWith("HTTP/1.1 403 ") && response.contains("--cors"), response);
    assertTrue(response.contains("one proxy"), "an embedded store needs a remedy too");
    assertFalse(response.contains("access-control"), response);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          GET ; page.example:2379      ; user-agent: Mozilla/5.0
          GET ; 127.0.0.1.page.example ; BROWSER
          PUT ; page.example:2379      ; BROWSER|origin: http://page.example:2379
          POST; page.example:2379      ; BROWSER|origin: https://page.example:2379
          GET ; page.example:2379      ; 'user-agent: Mozilla/5.0 (compatible; x)|accept-language: en'
          GET ; page.example:2379      ; BROWSER|SOCKET|origin: http://page.example:2379
          GET ; page.example:2379      ; user-agent: node|accept-language:|accept-encoding: identity
          """)
  void reboundNamesAreRefusedByDefault(String method, String host, String headers) {
    String response = byDefault(method, host, headers);
    assertTrue(response.startsWith("HTTP/1.1 421 "), response);
    assertTrue(response.contains("add http://" + host + " to --cors"), response);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          PUT ; localhost:8080   ; BROWSER|origin: http://localhost:8080
          PUT ; [::1]:2379       ; BROWSER|origin: http://[::1]:2379
          PUT ; OWN.example:2379 ; BROWSER|origin: http://OWN.example:2379
          GET ; 10.0.0.1:2379    ; BROWSER
          PUT ; own.example      ; BROWSER|origin: http://own.example:8080
          POST; 10.0.0.1:2379    ; BROWSER|origin: http://10.0.0.9|metastore-origin: http://10.0.0.9
          PUT ; upstream         ; BROWSER|origin: https://proxy.example|sec-fetch-site: same-origin
          GET ; proxy.example    ; BROWSER|SOCKET|origin: https://proxy.example
          GET ; proxy.example    ; BROWSER|sec-fetch-site: none
          GET ; proxy.example    ; BROWSER|sec-fetch-site: cross-site|sec-fetch-dest: document
          """)
  void ownPagesAreServedButCannotBeEmbedded(String method, String host, String headers) {
    String response = byDefault(method, host, headers);
    assertTrue(response.startsWith("HTTP/1.1 200 "), response);
    assertTrue(response.contains("cross-origin-resource-policy: same-origin\r\n"), response);
    assertTrue(response.contains("x-frame-options: DENY\r\n"), response);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "user-agent: curl/8.5.0",
        "user-agent: node|accept-language: *|sec-fetch-mode: cors|accept-encoding: gzip, deflate",
        "user-agent: Deno/2.1.4|accept-language: *|accept-encoding: gzip,br",
        "user-agent: Mozilla/5.0 (Windows NT; Windows NT 10.0; en-US) WindowsPowerShell/5.1",
        "user-agent: Mozilla/5.0 (compatible; PRTG Network Monitor (www.paessler.com); Windows)",
        "user-agent: Mozilla/4.0 (compatible; Win32; WinHttp.WinHttpRequest.5)",
        "SOCKET|origin: http://proxy.example:2379",
        "SOCKET|origin: http://localhost/|user-agent: Go-http-client/1.1"
      })
  void programsMayUseAnyName(String headers) {
    String response = byDefault("GET", "any.example:2379", headers);
    assertTrue(response.startsWith("HTTP/1.1 200 "), response);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          PUT ; BROWSER|origin: http://page.example:8080
          POST; BROWSER|origin: http://page.example:8080|metastore-origin: http://own.example
          GET ; BROWSER|metastore-origin: http://page.example:8080
          """)
  void anUnknownNameIsRefusedBehindAProxyThatReplacesTheHost(String method, String headers) {
    String response = byDefault(method, "10.0.0.1:2379", headers);
    assertTrue(response.startsWith("HTTP/1.1 421 "), response);
    assertTrue(response.contains("add http://page.example:8080 to --cors"), response);
  }

  @Test
  void aReboundPageGainsNothingByClaimingAListedOrigin() {
    String request =
        "GET / HTTP/1.1\r\nuser-agent: Mozilla/5.0\r\nhost: page.example\r\nmetastore-" + ORIGIN;
    assertTrue(answer(Set.of("https://good.example"), request).startsWith("HTTP/1.1 421 "));
  }

  @Test
  void aListedOriginMayUseAnyNameAndMakesItsOwnKnown() {
    Set<String> origins = Set.of("https://good.example", "http://db.example:2379");
    String browser = "GET / HTTP/1.1\r\nuser-agent: Mozilla/5.0\r\nhost: ";
    assertTrue(answer(origins, browser + "x\r\n" + ORIGIN).startsWith("HTTP/1.1 200 "));
    assertTrue(answer(origins, browser + "db.example:2379\r\n").startsWith("HTTP/1.1 200 "));
    assertTrue(answer(origins, browser + "x\r\n").startsWith("HTTP/1.1 421 "));
  }
}
