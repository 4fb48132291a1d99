package io.metastore.app.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/**
 * Generator of settings with the spellings that people and templates use. No value names another
 * host. A setting that one release of etcd lacks makes that release refuse a command line.
 */
final class RandomSettings {
  /** Types of values, which decide the spellings. */
  private enum Type {
    BOOLEAN,
    NUMBER,
    DURATION,
    TEXT,
    /** A sequence in the file, and a text with commas elsewhere. */
    LIST
  }

  private record Choice(String name, Type type, List<String> values) {}

  private static final List<Choice> CHOICES =
      List.of(
          choice(Type.TEXT, "initial-cluster-token", "t-1|1.10|007|yes|1e3|a b|a#b|null|"),
          choice(Type.TEXT, "initial-cluster-state", "new|"),
          choice(Type.TEXT, "wal-dir", ""),
          choice(Type.TEXT, "discovery-srv", ""),
          choice(Type.TEXT, "discovery", ""),
          choice(Type.TEXT, "proxy", "off"),
          choice(Type.TEXT, "metrics", "basic|extensive|all|"),
          choice(Type.TEXT, "log-level", "debug|DEBUG|info|INFO|warn|ERROR|fatal|"),
          choice(Type.TEXT, "log-format", "json|"),
          choice(Type.TEXT, "auth-token", "simple|simple,ttl=5m|"),
          choice(Type.TEXT, "auto-compaction-mode", "periodic|revision|"),
          choice(Type.TEXT, "auto-compaction-retention", "0|1|+2|010|5m|1.5h|1h30m|-1h|500us|"),
          choice(Type.TEXT, "cors", "*|http://a.test:1|http://a.test:1,http://b.test:2|"),
          choice(Type.TEXT, "host-whitelist", "*|127.0.0.1,a.test|"),
          choice(Type.TEXT, "tls-min-version", "TLS1.2|TLS1.3|"),
          choice(Type.TEXT, "backend-bbolt-freelist-type", "map|array|"),
          choice(
              Type.TEXT,
              "feature-gates",
              "InitialCorruptCheck=true|InitialCorruptCheck=True,|AllBeta=false, AllAlpha=0|"),
          choice(Type.LIST, "log-outputs", "stderr|stdout|default|stdout,stderr"),
          choice(Type.LIST, "cipher-suites", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256|"),
          choice(Type.NUMBER, "heartbeat-interval", "1|50|200"),
          choice(Type.NUMBER, "election-timeout", "1000|1234|5000|50000"),
          choice(Type.NUMBER, "quota-backend-bytes", "-1|0|16777216|8589934592"),
          choice(Type.NUMBER, "max-request-bytes", "512|1024|10485760|1073741824"),
          choice(Type.NUMBER, "max-txn-ops", "0|128|10000|2000000"),
          choice(Type.NUMBER, "max-concurrent-streams", "0|1000|4294967295"),
          choice(Type.NUMBER, "max-learners", "0|3|1000"),
          choice(Type.NUMBER, "bcrypt-cost", "0|4|31|32"),
          choice(Type.NUMBER, "auth-token-ttl", "0|600"),
          choice(Type.NUMBER, "self-signed-cert-validity", "0|10|1000"),
          choice(Type.NUMBER, "snapshot-count", "0|10000"),
          choice(Type.NUMBER, "max-wals", "0|5"),
          choice(Type.DURATION, "grpc-keepalive-min-time", "0|-1|5000"),
          choice(Type.DURATION, "grpc-keepalive-interval", "0|-1000|7200000"),
          choice(Type.DURATION, "grpc-keepalive-timeout", "0|20000"),
          choice(Type.DURATION, "watch-progress-notify-interval", "0|10|5000"),
          choice(Type.DURATION, "experimental-watch-progress-notify-interval", "0|10|5000"),
          choice(Type.DURATION, "corrupt-check-time", "0|1500|14400000"),
          choice(Type.DURATION, "experimental-corrupt-check-time", "0|1500|14400000"),
          choice(Type.DURATION, "backend-batch-interval", "0|100"),
          bool("pre-vote"),
          bool("strict-reconfig-check"),
          bool("force-new-cluster"),
          bool("enable-pprof"),
          bool("enable-v2"),
          bool("enable-grpc-gateway"),
          bool("initial-election-tick-advance"),
          bool("socket-reuse-port"),
          bool("experimental-initial-corrupt-check"),
          bool("client-cert-auth"),
          bool("peer-client-cert-auth"));

  private static final int SETTINGS_MAX = 5;

  private final Random random;
  private final boolean inFile;

  RandomSettings(Random random, boolean inFile) {
    this.random = random;
    this.inFile = inFile;
  }

  private static Choice choice(Type type, String name, String values) {
    return new Choice(name, type, List.of(values.split("\\|", -1)));
  }

  private static Choice bool(String name) {
    return choice(Type.BOOLEAN, name, "true|false|false");
  }

  /** Returns some settings, with their values as they are typed. */
  Map<String, String> next() {
    List<Choice> choices = new ArrayList<>(CHOICES);
    Collections.shuffle(choices, random);
    Map<String, String> settings = new LinkedHashMap<>();
    for (Choice choice : choices.subList(0, 1 + random.nextInt(SETTINGS_MAX))) {
      String value = choice.values().get(random.nextInt(choice.values().size()));
      settings.put(choice.name(), spell(choice.type(), value));
    }
    return settings;
  }

  private String spell(Type type, String value) {
    return switch (type) {
      case BOOLEAN -> bool(Boolean.parseBoolean(value));
      case NUMBER -> number(Long.parseLong(value));
      case DURATION -> duration(Long.parseLong(value));
      case TEXT -> inFile ? quoted(value) : value;
      case LIST -> inFile ? list(value) : value;
    };
  }

  private String bool(boolean value) {
    String word = value ? pick("true", "yes", "on", "y") : pick("false", "no", "off", "n");
    if (!inFile) {
      word = value ? pick("true", "t", "1") : pick("false", "f", "0");
    }
    String upper = word.toUpperCase(Locale.ROOT);
    return pick(word, upper, upper.charAt(0) + word.substring(1));
  }

  private String number(long value) {
    String sign = value < 0 ? "-" : "";
    long size = Math.abs(value);
    String plain = Long.toString(value);
    String integer =
        pick(
            plain,
            plain,
            String.format(Locale.ROOT, "%,d", value).replace(',', '_'),
            sign + "0x" + Long.toHexString(size),
            sign + "0" + Long.toOctalString(size));
    return inFile
        ? pick(integer, integer, plain + ".0", String.format(Locale.ROOT, "%.15e", (double) value))
        : integer;
  }

  private String duration(long millis) {
    return inFile
        ? number(millis * 1_000_000)
        : pick(millis + "ms", millis / 1000.0 + "s", millis * 1000 + "us", millis + "ms0s");
  }

  private String quoted(String text) {
    return pick(text.equals("*") ? "'*'" : text, "'" + text + "'", '"' + text + '"');
  }

  private String list(String items) {
    return items.isEmpty()
        ? pick("[]", "~")
        : pick("[" + items + "]", "[ " + items + ", ]", "\n- " + items.replace(",", "\n- "));
  }

  private String pick(String... spellings) {
    return spellings[random.nextInt(spellings.length)];
  }
}
