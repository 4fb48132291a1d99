package io.metastore.spring.config;

import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.validation.annotation.Validated;

/** Properties in the many styles in which applications write them. */
@Validated
class ShopProperties {
  record Login(@Nullable String host, @Nullable String user) {}

  /** Nested object without an equals method. */
  static final class Server {
    private volatile String host = "localhost";
    private volatile String user = "nobody";

    void setHost(String host) {
      this.host = host;
    }

    void setUser(String user) {
      this.user = user;
    }

    @Override
    public String toString() {
      return user + "@" + host;
    }
  }

  private final List<String> hosts = new ArrayList<>(List.of("default"));
  private final List<String> paths = new ArrayList<>(List.of("/"));
  private final Map<String, String> prices = new LinkedHashMap<>(Map.of("tea", "1"));
  private final Map<String, Server> servers = new TreeMap<>();
  private final Map<String, List<String>> routes = new LinkedHashMap<>();
  private final Server main = new Server();
  private final AtomicInteger limit = new AtomicInteger(3);
  private volatile List<String> tags = List.of();
  private volatile List<Server> backups = new ArrayList<>();
  private volatile Map<String, String> labels = new LinkedHashMap<>();
  private volatile @Nullable Server spare;
  private volatile @Nullable Login login;
  private volatile String title = "of the class";
  private volatile long timeout = 1000;
  private volatile String url = "http://default/api";
  private volatile String heading = "";
  private volatile @Nullable String link;

  @Name("default")
  private volatile @Nullable String fallback;

  @Min(1) private volatile int maxSize = 1;

  @PostConstruct
  void derive() {
    if (maxSize == 13) {
      throw new IllegalArgumentException("an unlucky size");
    }
    String marked = title + "!";
    title = marked;
    heading = marked + maxSize;
  }

  /** Returns each value, as one read of a reader sees it. */
  Map<String, String> state() {
    Map<String, String> state = new TreeMap<>();
    Map.of("hosts", hosts, "paths", paths, "prices", prices, "servers", servers, "routes", routes)
        .forEach((name, value) -> state.put(name, value.toString()));
    Map.of("limit", limit, "tags", tags, "backups", backups, "labels", labels, "title", title)
        .forEach((name, value) -> state.put(name, value.toString()));
    Map.of("timeout", timeout, "url", url, "heading", heading, "maxSize", maxSize)
        .forEach((name, value) -> state.put(name, value.toString()));
    state.putAll(Map.of("main.host", main.host, "main.user", main.user, "spare", "" + spare));
    state.putAll(Map.of("login", "" + login, "fallback", "" + fallback));
    return state;
  }

  /** Returns a value that is computed at its first use, and that a setter clears. */
  String link() {
    String known = link;
    if (known == null) {
      known = "<" + url + ">";
      link = known;
    }
    return known;
  }

  List<String> getHosts() {
    return hosts;
  }

  void setPaths(List<String> more) {
    paths.addAll(more);
  }

  Map<String, String> getPrices() {
    return prices;
  }

  Map<String, Server> getServers() {
    return servers;
  }

  Map<String, List<String>> getRoutes() {
    return routes;
  }

  Server getMain() {
    return main;
  }

  void setLimit(int value) {
    limit.set(value);
  }

  void setTags(List<String> tags) {
    this.tags = List.copyOf(tags);
  }

  List<Server> getBackups() {
    return backups;
  }

  void setBackups(List<Server> backups) {
    this.backups = backups;
  }

  Map<String, String> getLabels() {
    return labels;
  }

  void setLabels(Map<String, String> labels) {
    this.labels = labels;
  }

  void setSpare(Server spare) {
    this.spare = spare;
  }

  void setLogin(Login login) {
    this.login = login;
  }

  void setTitle(String title) {
    this.title = title;
  }

  long getTimeout() {
    return timeout;
  }

  void setTimeout(long seconds) {
    timeout = seconds * 1000;
  }

  String getUrl() {
    return url;
  }

  void setUrl(String base) {
    url = base + "/api";
    link = null;
  }

  void setFallback(String fallback) {
    this.fallback = fallback;
  }

  void setMaxSize(int maxSize) {
    this.maxSize = maxSize;
  }
}
