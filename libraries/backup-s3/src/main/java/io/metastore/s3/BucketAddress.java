package io.metastore.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an address. An option that it lacks is null.
 *
 * @param prefix the start of all keys, without a slash at either end; may be empty
 * @param encryption value of the header for server-side encryption
 * @param encryptionKey id of the key in KMS
 */
record BucketAddress(
    String bucket,
    String prefix,
    @Nullable URI endpoint,
    @Nullable String region,
    @Nullable Boolean pathStyle,
    @Nullable String encryption,
    @Nullable String encryptionKey) {
  private static final Set<String> OPTIONS =
      Set.of("endpoint", "region", "path-style", "sse", "sse-kms-key-id");
  private static final String KMS = "aws:kms";
  private static final String CREDENTIALS =
      "credentials belong in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

  /** Reads an address. No error repeats a part of it, because any part may be a secret. */
  static BucketAddress parse(URI address) {
    // A secret key may contain slashes, so the URI need not see it as user information.
    require(!address.getSchemeSpecificPart().contains("@"), "must not contain @; " + CREDENTIALS);
    String bucket = Objects.requireNonNullElse(address.getAuthority(), "");
    require(
        bucket.matches("[A-Za-z0-9][\\w.-]*") && address.getFragment() == null,
        "must have the form s3://bucket/prefix; a host and a port belong in ?endpoint=");
    String prefix = address.getPath().replaceAll("^/|/+$", "");
    require(
        prefix.isEmpty() || !("/" + prefix + "/").matches(".*/\\.{0,2}/.*"),
        "must not have //, . or .. in its prefix");
    require(!prefix.contains("&"), "must have ? before its first option");
    Map<String, String> options = options(Objects.requireNonNullElse(address.getQuery(), ""));
    String endpoint = options.get("endpoint");
    String region = options.get("region");
    String pathStyle = options.get("path-style");
    require(region == null || region.matches("[\\w-]+"), "needs a region such as eu-west-1");
    require(
        pathStyle == null || pathStyle.matches("true|false"), "needs true or false for path-style");
    String key = options.get("sse-kms-key-id");
    String encryption = options.getOrDefault("sse", key == null ? null : KMS);
    require(
        encryption == null || encryption.equals("AES256") || encryption.equals(KMS),
        "needs AES256 or aws:kms for sse");
    require(key == null || KMS.equals(encryption), "needs sse=aws:kms for sse-kms-key-id");
    require(
        key == null || key.matches("\\p{Graph}+"),
        "needs the id, alias or ARN of a key for sse-kms-key-id");
    return new BucketAddress(
        bucket,
        prefix,
        endpoint == null ? null : parseEndpoint(endpoint),
        region,
        pathStyle == null ? null : Boolean.valueOf(pathStyle),
        encryption,
        key);
  }

  private static Map<String, String> options(String query) {
    Map<String, String> options = new HashMap<>();
    for (String option : query.split("&", -1)) {
      if (!option.isEmpty()) {
        String[] pair = option.split("=", 2);
        require(
            OPTIONS.contains(pair[0]),
            "may only have the options endpoint, region, path-style, sse and sse-kms-key-id; "
                + CREDENTIALS);
        require(
            options.put(pair[0], pair.length == 2 ? pair[1] : "") == null,
            "has " + pair[0] + " twice");
      }
    }
    return options;
  }

  private static URI parseEndpoint(String text) {
    URI endpoint;
    try {
      endpoint = new URI(text);
    } catch (URISyntaxException e) {
      // Refused below, without the exception's copy of the text.
      endpoint = URI.create("");
    }
    require(
        text.matches("https?://[^?#]+")
            && endpoint.getHost() != null
            && endpoint.getPort() <= 0xFFFF,
        "needs an endpoint such as https://host:9000");
    return endpoint;
  }

  private static void require(boolean valid, String fault) {
    if (!valid) {
      throw new IllegalArgumentException("the address of a bucket " + fault);
    }
  }

  /** Returns the key of the object with a name. */
  String key(String name) {
    return prefix.isEmpty() ? name : prefix + "/" + name;
  }

  /** Returns the address of a file, for messages. */
  String locate(String name) {
    return name.isEmpty() ? toString() : this + "/" + name;
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
