package io.metastore.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SystemPropertyTlsKeyManagersProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/**
 * Connections through one web proxy. With https, the SDK's own connections would send the proxy's
 * password through the tunnel to the bucket, and not to the proxy. Thread-safe.
 */
final class ProxyConnections extends Authenticator implements UrlConnectionFactory {
  private final Proxy proxy;
  private final @Nullable String userInfo;
  private final SSLSocketFactory tls;

  ProxyConnections(URI address) {
    proxy =
        new Proxy(
            Proxy.Type.HTTP,
            InetSocketAddress.createUnresolved(address.getHost(), ProxyVariables.port(address)));
    userInfo = address.getUserInfo();
    try {
      // As for the SDK's direct connections.
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(SystemPropertyTlsKeyManagersProvider.create().keyManagers(), null, null);
      tls = context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public HttpURLConnection createConnection(URI request) {
    HttpURLConnection connection;
    try {
      connection = (HttpURLConnection) request.toURL().openConnection(proxy);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    connection.setConnectTimeout((int) InterruptibleHttp.CONNECT_TIMEOUT.toMillis());
    connection.setReadTimeout((int) InterruptibleHttp.SILENCE_MAX.toMillis());
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls);
      if (userInfo != null) {
        secure.setAuthenticator(this);
      }
    } else if (userInfo != null) {
      // In advance, because the JDK cannot send the body of an upload a second time.
      connection.setRequestProperty(
          "Proxy-Authorization",
          "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(StandardCharsets.UTF_8)));
    }
    return connection;
  }

  @Override
  protected @Nullable PasswordAuthentication getPasswordAuthentication() {
    if (userInfo == null || getRequestorType() != RequestorType.PROXY) {
      return null;
    }
    String[] parts = userInfo.split(":", 2);
    return new PasswordAuthentication(parts[0], (parts.length == 2 ? parts[1] : "").toCharArray());
  }
}
