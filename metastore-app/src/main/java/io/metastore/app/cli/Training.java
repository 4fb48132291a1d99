package io.metastore.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.core.tls.TrialCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * The steps of {@code bin/make-start-cache} that would otherwise need openssl and curl, which a
 * machine with only a JDK lacks.
 */
final class Training {

  private static final String LOGIN = "{\"name\": \"root\", \"password\": \"training\"}";

  private Training() {}

  /** Runs {@code certificates FOLDER} or {@code http URL}. */
  public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
    if (arguments[0].equals("certificates")) {
      KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
      keys.initialize(2048); // as kubeadm does
      var _ = TrialCertificates.create(Path.of(arguments[1]), "root", keys::generateKeyPair);
    } else {
      useHttp(arguments[1]);
    }
  }

  /** Probes a member, enables authentication, logs in, and uses the token. */
  private static void useHttp(String member) throws IOException {
    for (String path : List.of("/health", "/livez", "/readyz", "/metrics")) {
      call(member + path, "", "");
    }
    call(member + "/v3/auth/user/add", "", LOGIN);
    call(member + "/v3/auth/user/grant", "", "{\"user\": \"root\", \"role\": \"root\"}");
    call(member + "/v3/auth/enable", "", "{}");
    String token =
        call(member + "/v3/auth/authenticate", "", LOGIN)
            .replaceFirst("(?s).*\"token\": ?\"([^\"]*)\".*", "$1");
    // Once: their classes are then in the cache, and no start spends time on compiling them.
    call(member + "/v3/kv/put", token, "{\"key\": \"a2V5\"}");
    call(member + "/v3/kv/range", token, "{\"key\": \"a2V5\"}");
  }

  /** Makes a POST, or a GET if the body is empty, and returns the answer. */
  private static String call(String url, String token, String body) throws IOException {
    URLConnection connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout(60_000);
    if (!token.isEmpty()) {
      connection.setRequestProperty("Authorization", token);
    }
    if (!body.isEmpty()) {
      connection.setDoOutput(true);
      try (OutputStream request = connection.getOutputStream()) {
        request.write(body.getBytes(UTF_8));
      }
    }
    try (InputStream answer = connection.getInputStream()) {
      return new String(answer.readAllBytes(), UTF_8);
    }
  }
}
