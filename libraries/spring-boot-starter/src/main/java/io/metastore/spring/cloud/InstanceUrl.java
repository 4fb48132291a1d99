package io.metastore.spring.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.net.HostPort;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** Value of an instance's key, such as {@code http://10.0.0.1:8080?zone=east}. */
final class InstanceUrl {
  private InstanceUrl() {}

  /**
   * Returns the URL of an instance.
   *
   * @throws IllegalArgumentException if the host or the port cannot be part of a URL
   */
  static String of(ServiceInstance instance) {
    String host = bracketed(instance.getHost());
    String address =
        (instance.isSecure() ? "https://" : "http://") + host + ":" + instance.getPort();
    if (parse("", "", address).isEmpty()) {
      throw new IllegalArgumentException(address + " lacks a valid host or port");
    }
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    Objects.requireNonNullElse(instance.getMetadata(), Map.<String, String>of())
        .forEach((name, value) -> query.add(encoded(name) + "=" + encoded(value)));
    return address + query;
  }

  /** Returns the instance with this URL; empty if the text is not the URL of an instance. */
  static Optional<ServiceInstance> parse(String service, String id, String text) {
    try {
      URI url = URI.create(text.strip());
      boolean secure = "https".equals(url.getScheme());
      if (!secure && !"http".equals(url.getScheme())) {
        return Optional.empty();
      }
      Map<String, String> metadata = new LinkedHashMap<>();
      if (url.getRawQuery() != null) {
        for (String pair : url.getRawQuery().split("&", -1)) {
          String[] parts = pair.split("=", 2);
          metadata.put(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
        }
      }
      return HostPort.in(url)
          .filter(at -> at.port() > 0)
          .map(
              at ->
                  new DefaultServiceInstance(
                      id, service, bracketed(at.host()), at.port(), secure, metadata));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Puts an IPv6 address in brackets, because Spring Cloud copies the host into URLs as it is. */
  static String bracketed(String host) {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text, UTF_8);
  }
}
