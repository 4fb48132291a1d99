package io.metastore.api.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.ConnectOptions;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostPortTest {
  private static final Resolver NAMES =
      host ->
          switch (host) {
            case "store", "alias_1" -> Resolver.SYSTEM.addresses("10.0.0.1");
            case "other" -> Resolver.SYSTEM.addresses("10.0.0.2");
            default -> List.of();
          };

  @ParameterizedTest
  @CsvSource({
    "store:1, store",
    "my_store:1, my_store",
    "_store:1, _store",
    "app_store_1.app_default.:1, app_store_1.app_default.",
    "stack_store.1.8f3kq:1, stack_store.1.8f3kq",
    "store.1:1, store.1",
    "store-.local:1, store-.local",
    "my_store:0001, my_store",
    "10.0.0.1:1, 10.0.0.1",
    "[::1]:1, ::1",
    "[fe80::1%25eth0]:1, fe80::1%eth0",
  })
  void hostIsFoundAndClientsTakeIt(String authority, String host) {
    URI url = URI.create("http://" + authority);
    assertEquals(new HostPort(host, 1), HostPort.of(url));
    assertEquals(List.of(url), ConnectOptions.to(url.toString()).endpoints());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "a_b",
        "a_b:",
        ":1",
        "a_b:65536",
        "a:65536",
        "a_b:x",
        "a..b:1",
        "10.0.0.256:1"
      })
  void mistakesAreNoHostAndPort(String authority) {
    assertEquals(Optional.empty(), HostPort.in(URI.create("http://" + authority)));
  }

  @ParameterizedTest
  @CsvSource({
    "http://New_Pod:1, http://new_pod.:01, true",
    "http://[::1]:1, http://[0:0:0:0:0:0:0:1]:1, true",
    "http://[::ffff:10.0.0.1]:1, http://10.0.0.1:1, true",
    "http://store:1, http://10.0.0.1:1, true",
    "http://store:1, http://alias_1:1, true",
    "unix://a/../b, unix://b, true",
    "http://store:1, http://store:2, false",
    "http://store:1, https://store:1, false",
    "http://store:1, http://other:1, false",
    "http://unknown:1, http://missing:1, false",
    "http://0.0.0.0:1, http://10.0.0.1:1, false",
    "unix://store:1, http://store:1, false",
    "unix:///a, unix:///b, false",
  })
  void urlsAreComparedByMeaning(URI one, URI other, boolean same) {
    assertEquals(same, Urls.areSame(one, other, NAMES));
    assertEquals(same, Urls.areSame(other, one, NAMES));
  }
}
