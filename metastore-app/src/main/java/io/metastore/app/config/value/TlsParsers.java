package io.metastore.app.config.value;

import io.metastore.app.config.value.Setting.Parser;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.core.tls.ProtocolOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parsers of the settings for TLS. An empty value means that the setting is not set. */
public final class TlsParsers {
  public static final String TLS_1_2 = "TLS1.2";
  public static final String TLS_1_3 = "TLS1.3";

  private static final int YEARS_MAX = 100;

  /** Cipher suites that etcd knows and calls insecure. To leave them out is what a list is for. */
  private static final Pattern INSECURE = Pattern.compile("TLS_RSA_.*|TLS_ECDHE_.*(RC4|3DES).*");

  private TlsParsers() {}

  public static Parser<Optional<Path>> file() {
    return text -> text.isBlank() ? Optional.empty() : Optional.of(Parsers.path().parse(text));
  }

  public static Parser<List<String>> names() {
    return text ->
        Arrays.stream(text.split(",", -1))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList();
  }

  public static Parser<Duration> years() {
    return text -> Duration.ofDays(365L * Parsers.number(1, YEARS_MAX).parse(text));
  }

  public static Parser<String> version() {
    return text -> {
      if (text.isEmpty() || text.equals(TLS_1_2) || text.equals(TLS_1_3)) {
        return text;
      }
      throw new Refusal("must be " + TLS_1_2 + " or " + TLS_1_3);
    };
  }

  public static Parser<List<String>> cipherSuites() {
    return text -> {
      List<String> suites = new ArrayList<>();
      for (String name : names().parse(text)) {
        // Two names that etcd took from older versions of Go.
        String suite = name.endsWith("_CHACHA20_POLY1305") ? name + "_SHA256" : name;
        if (ProtocolOptions.supportedSuites().contains(suite)) {
          suites.add(suite);
        } else if (!INSECURE.matcher(suite).matches()) {
          throw new Refusal(
              "must name cipher suites such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, not " + name);
        }
      }
      if (suites.isEmpty() && !text.isBlank()) {
        throw new Refusal("must name a secure cipher suite");
      }
      return suites;
    };
  }
}
