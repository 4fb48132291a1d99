package io.metastore.s3;

import io.metastore.api.destination.BackupTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/**
 * Upload of a file whose size is not known. One part at a time is on the heap, so that the SDK can
 * send it again.
 *
 * <p>S3 takes 10 000 parts of at least 5 MiB. The first 4000 have 8 MiB, and the size then doubles
 * after each 2000, which makes 250 GiB. It grows so late because Cloudflare R2 takes only equal
 * parts.
 */
final class BucketUpload extends BackupTarget.Upload {
  static final int PARTS_MAX = 10_000;

  /** A part consists of blocks, because a small heap may have no room for one large array. */
  private static final int BLOCK_BYTES = 64 * 1024;

  /** Short, because a member that stops waits for it. */
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(2);

  private final BucketClient client;
  private final BucketAddress address;
  private final String name;
  private final String bucket;
  private final String key;

  // All guarded by the one writer.
  private final List<ByteBuffer> blocks = new ArrayList<>();
  private final List<CompletedPart> parts = new ArrayList<>();
  private int bufferedBytes;
  private @Nullable String uploadId;
  private boolean ended;

  BucketUpload(BucketClient client, BucketAddress address, String name) {
    this.client = client;
    this.address = address;
    this.name = name;
    this.bucket = address.bucket();
    this.key = address.key(name);
  }

  /** Returns the size of the part that follows a number of parts. */
  static int partBytes(int earlier) {
    return (8 * 1024 * 1024) << Math.max(0, earlier / 2000 - 1);
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    begin();
    int done = 0;
    while (done < length) {
      if (bufferedBytes == partBytes(parts.size())) {
        if (parts.size() + 1 == PARTS_MAX) {
          throw client.failure("write", name, new IOException("the file exceeds 250 GiB"));
        }
        sendPart();
      }
      if (bufferedBytes == blocks.size() * BLOCK_BYTES) {
        blocks.add(ByteBuffer.allocate(BLOCK_BYTES));
      }
      ByteBuffer block = blocks.get(bufferedBytes / BLOCK_BYTES);
      int count = Math.min(length - done, block.remaining());
      block.put(bytes, offset + done, count);
      bufferedBytes += count;
      done += count;
    }
    ended = false;
  }

  @Override
  public void complete() throws IOException {
    begin();
    if (parts.isEmpty()) {
      client.send("write", name, s3 -> put(s3, null));
      return;
    }
    sendPart();
    client.send(
        "write",
        name,
        s3 ->
            s3.completeMultipartUpload(
                end ->
                    end.bucket(bucket)
                        .key(key)
                        .uploadId(uploadId)
                        .multipartUpload(all -> all.parts(parts))));
    uploadId = null;
  }

  /** Completes a file of one part, unless the bucket has its name. Returns false if it has. */
  boolean completeIfAbsent() throws IOException {
    begin();
    return client.send(
        "create",
        name,
        s3 -> {
          try {
            put(s3, "*");
            return true;
          } catch (AwsServiceException e) {
            if (e.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED) {
              return false;
            }
            throw e;
          }
        });
  }

  private PutObjectResponse put(S3Client s3, @Nullable String ifNoneMatch) {
    try {
      return s3.putObject(
          put ->
              put.bucket(bucket)
                  .key(key)
                  .ifNoneMatch(ifNoneMatch)
                  .contentMD5(md5())
                  .serverSideEncryption(address.encryption())
                  .ssekmsKeyId(address.encryptionKey()),
          body());
    } catch (SdkClientException e) {
      // A server that refuses a large request may close the connection before we read its reason.
      // It refuses the small request that begins an upload in parts too, and that answer arrives.
      if (blocks.size() > 1 && !Thread.currentThread().isInterrupted()) {
        abort(s3, beginParts(s3));
      }
      throw e;
    }
  }

  private String beginParts(S3Client s3) {
    return s3.createMultipartUpload(
            create ->
                create
                    .bucket(bucket)
                    .key(key)
                    .serverSideEncryption(address.encryption())
                    .ssekmsKeyId(address.encryptionKey()))
        .uploadId();
  }

  private AbortMultipartUploadResponse abort(S3Client s3, String id) {
    return s3.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(id));
  }

  /** Marks the upload as ended until a write succeeds, so that no file with a gap is completed. */
  private void begin() throws IOException {
    if (ended) {
      throw client.failure("write", name, new IOException("the upload has ended"));
    }
    ended = true;
  }

  private void sendPart() throws IOException {
    if (uploadId == null) {
      uploadId = client.send("write", name, this::beginParts);
    }
    String id = uploadId;
    int number = parts.size() + 1;
    String tag =
        client.send(
            "write",
            name,
            s3 ->
                s3.uploadPart(
                        part ->
                            part.bucket(bucket)
                                .key(key)
                                .uploadId(id)
                                .partNumber(number)
                                .contentMD5(md5()),
                        body())
                    .eTag());
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    blocks.forEach(ByteBuffer::clear);
    bufferedBytes = 0;
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(
        this::buffered, bufferedBytes, "application/octet-stream");
  }

  private InputStream buffered() {
    return new SequenceInputStream(
        Collections.enumeration(
            blocks.stream()
                .map(
                    block ->
                        new ByteArrayInputStream(
                            block.array(), block.arrayOffset(), block.position()))
                .toList()));
  }

  private String md5() {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      blocks.forEach(block -> digest.update(block.array(), block.arrayOffset(), block.position()));
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() throws IOException {
    ended = true;
    String id = uploadId;
    uploadId = null;
    if (id == null) {
      return;
    }
    // Also after an interrupt, because the bucket would keep the parts and charge for them.
    boolean interrupted = Thread.interrupted();
    try {
      client.send("discard the parts of", name, ABORT_TIMEOUT, s3 -> abort(s3, id));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
