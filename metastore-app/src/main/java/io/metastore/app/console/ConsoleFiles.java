package io.metastore.app.console;

import com.google.common.hash.Hashing;
import io.metastore.app.http.Endpoint;
import io.metastore.app.http.HttpExchange;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.Router;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Endpoint of the console's files, which are read from the jar on first use. Thread-safe. */
public final class ConsoleFiles {
  private static final String ROOT = "/ui/";
  private static final String ETAG = "etag";

  /** Names that may be served. They cannot leave the folder, and no class file has one. */
  private static final Pattern NAME =
      Pattern.compile("(?:[a-z]+/)?[a-z][a-z-]*(?:\\.umd)?\\.(html|js|css|svg)");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  /**
   * The page runs only these files, talks only to this member, and cannot turn text into markup.
   */
  private static final Map<String, String> HEADERS =
      Map.of(
          "content-security-policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "x-frame-options",
          "DENY",
          "cross-origin-opener-policy",
          "same-origin",
          "cross-origin-resource-policy",
          "same-origin",
          "referrer-policy",
          "same-origin",
          "cache-control",
          "no-cache");

  private static final HttpReply MISSING = HttpReply.text(404, "404 page not found");

  // Only files that exist, so its size is bounded.
  private final Map<String, HttpReply> files = new ConcurrentHashMap<>();
  private final Executor reading;

  /**
   * Creates the endpoint.
   *
   * @param reading runs tasks that may block
   */
  public ConsoleFiles(Executor reading) {
    this.reading = reading;
  }

  /** Returns the endpoints by path. */
  public Map<String, Endpoint> endpoints() {
    // Relative, so that it also holds behind a proxy that adds a prefix to the paths.
    HttpReply moved = HttpReply.empty(302).with(Map.of("location", "ui/"));
    Endpoint redirect = Router.readOnly(exchange -> exchange.reply(moved));
    return Map.of("/", redirect, "/ui", redirect, ROOT, Router.readOnly(this::serve));
  }

  private void serve(HttpExchange exchange) {
    String path = exchange.call().path().substring(ROOT.length());
    Matcher name = NAME.matcher(path.isEmpty() ? "index.html" : path);
    if (!name.matches()) {
      exchange.reply(MISSING);
      return;
    }
    String known = exchange.call().header("if-none-match");
    exchange.reply(
        CompletableFuture.supplyAsync(() -> file(name.group(), name.group(1)), reading)
            .thenApply(
                file ->
                    known.equals(file.headers().get(ETAG))
                        ? HttpReply.empty(304).with(file.headers())
                        : file));
  }

  private HttpReply file(String name, String extension) {
    HttpReply known = files.get(name);
    if (known != null) {
      return known;
    }
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(name)) {
      if (in == null) {
        return MISSING;
      }
      byte[] body = in.readAllBytes();
      String tag = "\"" + Hashing.farmHashFingerprint64().hashBytes(body) + "\"";
      HttpReply file =
          new HttpReply(200, TYPES.getOrDefault(extension, HttpReply.TEXT), body, HEADERS)
              .with(Map.of(ETAG, tag));
      files.put(name, file);
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name + " of the console", e);
    }
  }
}
