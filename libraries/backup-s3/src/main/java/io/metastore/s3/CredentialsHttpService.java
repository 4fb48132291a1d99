package io.metastore.s3;

import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Gives our HTTP client to the client that the SDK makes for STS. So the request for the
 * credentials of a workload identity follows the proxy variables too.
 */
public final class CredentialsHttpService implements SdkHttpService {
  /** Called by {@link java.util.ServiceLoader}. */
  public CredentialsHttpService() {}

  @Override
  public SdkHttpClient.Builder<?> createHttpClientBuilder() {
    return new Builder();
  }

  private static final class Builder implements SdkHttpClient.Builder<Builder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return new InterruptibleHttp(System.getenv());
    }
  }
}
