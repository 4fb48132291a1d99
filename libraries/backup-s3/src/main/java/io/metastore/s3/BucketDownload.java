package io.metastore.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The bytes of an object. If a connection breaks after it has delivered some, the next one goes on
 * from there. Not thread-safe.
 */
final class BucketDownload extends InputStream {
  private final BucketClient client;
  private final String name;
  private final GetObjectRequest request;
  private final GetObjectResponse object;

  // All guarded by the one reader.
  private ResponseInputStream<GetObjectResponse> body;
  private long position;
  private boolean resumable;

  BucketDownload(BucketClient client, BucketAddress address, String name) throws IOException {
    this.client = client;
    this.name = name;
    this.request =
        GetObjectRequest.builder().bucket(address.bucket()).key(address.key(name)).build();
    this.body = open(request);
    this.object = body.response();
  }

  private ResponseInputStream<GetObjectResponse> open(GetObjectRequest get) throws IOException {
    // Zero switches off the SDK's timer for the first read.
    return client.send(
        "read", name, s3 -> s3.getObject(get, ResponseTransformer.toInputStream(Duration.ZERO)));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    while (true) {
      try {
        int count = body.read(bytes, offset, length);
        if (count > 0) {
          position += count;
          resumable = true;
        } else if (count < 0
            && object.contentLength() != null
            && position < object.contentLength()) {
          // HttpURLConnection may report a closed connection as the regular end.
          throw new EOFException("the connection ended after " + position + " bytes");
        }
        return count;
      } catch (IOException | RuntimeException e) {
        resume(client.failure("read", name, e));
      }
    }
  }

  private void resume(IOException failure) throws IOException {
    if (!resumable) {
      throw failure;
    }
    close();
    ResponseInputStream<GetObjectResponse> rest =
        open(request.toBuilder().range("bytes=" + position + "-").build());
    String range = Objects.requireNonNullElse(rest.response().contentRange(), "");
    if (!range.startsWith("bytes " + position + "-")
        || !Objects.equals(object.eTag(), rest.response().eTag())) {
      rest.close();
      throw failure;
    }
    body = rest;
  }

  @Override
  public void close() {
    resumable = false;
    try {
      body.close();
    } catch (IOException | RuntimeException e) {
      // The connection is broken or interrupted. A read reports that if it misses any bytes.
    }
  }
}
