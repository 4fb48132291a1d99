package io.metastore.s3;

import io.metastore.api.destination.ColdFileException;
import io.metastore.api.host.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Sends requests with the SDK, and turns its failures into plain messages. Thread-safe. */
final class BucketClient {
  /** Longest time for which a request is repeated while the bucket throttles it. */
  private static final Duration THROTTLING_MAX = Duration.ofMinutes(2);

  private static final Duration THROTTLED_PAUSE = Duration.ofSeconds(1);
  private static final Duration THROTTLED_PAUSE_MAX = Duration.ofSeconds(4);

  private final BucketAddress address;
  private final Map<String, String> environment;

  // Made by the first request. It owns no thread or socket, so a second one does no harm.
  private volatile @Nullable S3Client sdk;

  BucketClient(BucketAddress address, Map<String, String> environment) {
    this.address = address;
    this.environment = environment;
  }

  /**
   * Sends a request. The SDK repeats it after a failure that may pass.
   *
   * @param verb what the request does with the file, for messages
   * @throws NoSuchFileException if the answer is {@code NoSuchKey}
   * @throws ColdFileException if the answer is {@code InvalidObjectState}
   */
  <T> T send(String verb, String name, Function<S3Client, T> request) throws IOException {
    return send(verb, name, SideCall.UNLIMITED, request);
  }

  <T> T send(String verb, String name, Duration timeout, Function<S3Client, T> request)
      throws IOException {
    try {
      // Not the caller's thread, because the SDK's search for credentials ignores interrupts. Not a
      // virtual one, because loading the SDK and hashing would keep a carrier from the writes.
      return SideCall.run(Thread.ofPlatform().daemon(), timeout, () -> outlastThrottling(request));
    } catch (IOException | RuntimeException e) {
      throw failure(verb, name, e);
    }
  }

  /** The SDK gives up after a few seconds. Its settings would prolong all other failures too. */
  private <T> T outlastThrottling(Function<S3Client, T> request) {
    long started = System.nanoTime();
    Backoff backoff = new Backoff(THROTTLED_PAUSE, THROTTLED_PAUSE_MAX);
    while (true) {
      try {
        return request.apply(sdk());
      } catch (AwsServiceException e) {
        boolean throttled =
            e.isThrottlingException()
                || e.statusCode() == HttpStatusCode.SERVICE_UNAVAILABLE
                // Another creation of the file is under way. Only a repetition shows its outcome.
                || "ConditionalRequestConflict".equals(e.awsErrorDetails().errorCode());
        if (!throttled
            || System.nanoTime() - started > THROTTLING_MAX.toNanos()
            || !backoff.pause()) {
          throw e;
        }
      }
    }
  }

  /** Returns the exception for the caller. It has no cause, whose message might quote a header. */
  IOException failure(String verb, String name, Exception cause) {
    if (cause instanceof AwsServiceException refusal) {
      String code = refusal.awsErrorDetails().errorCode();
      if ("NoSuchKey".equals(code)) {
        return new NoSuchFileException(address.locate(name));
      }
      if ("InvalidObjectState".equals(code)) {
        return new ColdFileException(address.locate(name));
      }
    }
    String failed = "cannot " + verb + " " + address.locate(name) + ": ";
    return Thread.currentThread().isInterrupted()
        ? new InterruptedIOException(failed + "interrupted")
        : new IOException(failed + reason(cause));
  }

  private static String reason(Throwable failure) {
    if (failure instanceof AwsServiceException refusal) {
      AwsErrorDetails details = refusal.awsErrorDetails();
      return "HTTP "
          + refusal.statusCode()
          + (details.errorCode() == null ? "" : " " + details.errorCode())
          + (details.errorMessage() == null ? "" : ": " + details.errorMessage())
          + details
              .sdkHttpResponse()
              .firstMatchingHeader("x-amz-bucket-region")
              .map(region -> " (the bucket's region is " + region + ")")
              .orElse("");
    }
    if (failure instanceof UnknownHostException) {
      return "unknown host " + failure.getMessage();
    }
    if (failure instanceof CertPathBuilderException) {
      return "the server's certificate is from an unknown CA: name a trust store by -Djavax.net.ssl.trustStore";
    }
    if (failure instanceof InvalidAlgorithmParameterException
        && String.valueOf(failure.getMessage()).contains("trustAnchors")) {
      return "the trust store shows no certificate: check -Djavax.net.ssl.trustStore and"
          + " -Djavax.net.ssl.trustStorePassword";
    }
    if (failure.getCause() != null) {
      return reason(failure.getCause());
    }
    String message =
        failure instanceof Error || failure.getMessage() == null
            ? failure.toString()
            : failure.getMessage();
    if (message.matches("Unable to tunnel through proxy.* 407\\b.*")) {
      return "the proxy wants a user and a password, or refuses them: check HTTPS_PROXY. A Java"
          + " program also needs -Djdk.http.auth.tunneling.disabledSchemes= without a value";
    }
    // The JDK quotes a header that has a line break, such as a wrongly pasted token.
    return message.replaceFirst(
        "(?s)Illegal character.*header value.*", "the credentials contain a line break");
  }

  private S3Client sdk() {
    S3Client client = sdk;
    if (client == null) {
      client = build();
      sdk = client;
    }
    return client;
  }

  private S3Client build() {
    boolean hasEndpoint =
        address.endpoint() != null
            || Stream.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .anyMatch(name -> !System.getenv().getOrDefault(name, "").isBlank());
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClient(new InterruptibleHttp(environment))
            .endpointOverride(address.endpoint())
            .forcePathStyle(Objects.requireNonNullElse(address.pathStyle(), hasEndpoint))
            // Other vendors refuse the SDK's trailing checksums, or store them as data. All know
            // MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            // After "Expect: 100-continue", HttpURLConnection drops the reason of a refusal.
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false));
    if (address.region() != null) {
      builder.region(Region.of(address.region()));
    } else if (hasEndpoint) {
      // The machine's metadata says nothing about another vendor's regions.
      builder.region(
          new AwsRegionProviderChain(
                  new SystemSettingsRegionProvider(),
                  new AwsProfileRegionProvider(),
                  () -> Region.US_EAST_1)
              .getRegion());
    }
    return builder.build();
  }
}
