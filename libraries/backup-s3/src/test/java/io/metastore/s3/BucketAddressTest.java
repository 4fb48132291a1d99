package io.metastore.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketAddressTest {
  @Test
  void optionsAreReadAndNotShown() {
    BucketAddress address =
        BucketAddress.parse(
            URI.create(
                "s3://my_b/a/b/?endpoint=http%3A%2F%2Fhost:9000&region=auto&path-style=false"));
    assertEquals(
        new BucketAddress("my_b", "a/b", URI.create("http://host:9000"), "auto", false, null, null),
        address);
    assertEquals("s3://my_b/a/b", address.toString());
    assertEquals("file", BucketAddress.parse(URI.create("s3://b/")).key("file"));
  }

  @ParameterizedTest
  @CsvSource({
    "s3://key:hush@b/p, AWS_ACCESS_KEY_ID",
    "s3://key:hush/hush@b/p, AWS_ACCESS_KEY_ID",
    "s3://b?endpoint=http://key:hush%40host, AWS_ACCESS_KEY_ID",
    "s3://b?secret=hush, only have the options",
    "s3://b?hush, only have the options",
    "s3://host:9000/b, ?endpoint=",
    "s3:/b, s3://bucket/prefix",
    "s3:b, s3://bucket/prefix",
    "s3://b/p#hush, s3://bucket/prefix",
    "s3://b/a/../c, in its prefix",
    "s3://b//a, in its prefix",
    "s3://b/p&region=r, first option",
    "s3://b?endpoint=host:9000, https://host:9000",
    "s3://b?endpoint=http://host?hush, https://host:9000",
    "s3://b?region=, needs a region",
    "s3://b?region=a&region=b, region twice",
    "s3://b?sse=hush, AES256 or aws:kms",
    "s3://b?sse, AES256 or aws:kms",
    "s3://b?sse=AES256&sse-kms-key-id=hush, needs sse=aws:kms",
    "s3://b?sse-kms-key-id=, ARN of a key",
    "s3://b?sse-kms-key-id=hush%0A, ARN of a key",
    "s3://b?path-style, true or false"
  })
  void aWrongAddressIsRefusedWithoutItsSecret(URI address, String advice) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> BucketAddress.parse(address)).toString();
    assertTrue(message.contains(advice) && !message.contains("hush"), message);
  }
}
