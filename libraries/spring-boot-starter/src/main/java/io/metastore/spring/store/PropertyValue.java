package io.metastore.spring.store;

import io.metastore.api.net.HostPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Text of a property, with parsers whose errors name the property.
 *
 * @param property the full name of the property
 */
record PropertyValue(String property, String text) {
  static final int PORT_MAX = 65_535;

  /** Returns a duration if it is at least {@code least}, which has whole milliseconds. */
  static Duration atLeast(String property, Duration value, Duration least) {
    if (value.compareTo(least) < 0) {
      throw new PropertyValue(property, value.toMillis() + "ms")
          .refused(
              "is too short",
              "Set it to at least " + least.toMillis() + "ms. A number without a unit means ms.");
    }
    return value;
  }

  /** Parses {@code http://host:port} or {@code https://host:port}. */
  URI url() {
    if (text.contains("@")) {
      throw refused(
          "contains a user",
          "Remove the user from the URL. For servers, set metastore.remote.username and"
              + " metastore.remote.password.");
    }
    String action = "Write each URL as http://host:port or https://host:port.";
    if (!text.matches("https?://[^/?#]+/?")) {
      throw refused("is not the URL of a member", action);
    }
    return withHostAndPort(text.replaceFirst("/$", ""), action);
  }

  /** Parses {@code host:port}, an address of this machine. */
  InetSocketAddress address() {
    String action = "Write it as host:port, such as 127.0.0.1:2379, with a host of this machine.";
    if (text.contains("/") || text.contains("@")) {
      throw refused("is not an address", action);
    }
    HostPort parsed = HostPort.of(withHostAndPort("http://" + text, action));
    InetSocketAddress address = new InetSocketAddress(parsed.host(), parsed.port());
    if (address.isUnresolved()) {
      throw refused("has an unknown host", action);
    }
    return address;
  }

  private URI withHostAndPort(String url, String action) {
    try {
      URI parsed = new URI(url);
      if (HostPort.in(parsed).filter(at -> at.port() > 0 && at.port() <= PORT_MAX).isEmpty()) {
        throw refused("lacks a host or a valid port", action);
      }
      return parsed;
    } catch (URISyntaxException e) {
      throw refused("is malformed (" + e.getReason() + ")", action);
    }
  }

  /** Parses a path, which may begin with {@code file:}. */
  Path path() {
    String action = "Set it to a path in the file system, without quotes.";
    if (text.matches("(?s)classpath:.*|~/.*|[\"'].*")) {
      throw refused("is not a plain path", action);
    }
    try {
      return Path.of(text.replaceFirst("^file:(//)?", ""));
    } catch (InvalidPathException e) {
      throw refused("is not a path (" + e.getReason() + ")", action);
    }
  }

  /** Parses the path of a file that can be read. */
  Path file() {
    Path file = path();
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      // A key that was pasted in place of its path is a secret.
      throw new PropertyValue(property, text.contains("-----") ? "-----…" : text)
          .refused("is not a readable file", "Set it to the path of a PEM file.");
    }
    return file;
  }

  SetupException refused(String reason, String action) {
    return new SetupException(
        property + ": '" + StrictBinding.shown(text) + "' " + reason + ".", action);
  }
}
