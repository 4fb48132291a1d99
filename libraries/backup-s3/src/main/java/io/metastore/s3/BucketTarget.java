package io.metastore.s3;

import io.metastore.api.destination.BackupTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The objects below a prefix of a bucket. A folder exists while it has a file. */
final class BucketTarget implements BackupTarget {
  private final BucketAddress address;
  private final BucketClient client;

  BucketTarget(BucketAddress address) {
    this(address, System.getenv());
  }

  /** Creates a target that reads the proxy variables from a given environment. */
  BucketTarget(BucketAddress address, Map<String, String> environment) {
    this.address = address;
    this.client = new BucketClient(address, environment);
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    return list(folder, "");
  }

  @Override
  public List<Entry> list(String folder, String start) throws IOException {
    String prefix = address.key(folder.isEmpty() ? "" : folder + "/");
    List<Entry> entries = new ArrayList<>();
    String token = null;
    do {
      ListObjectsV2Response page = page(folder, prefix + start, token);
      for (S3Object file : page.contents()) {
        entries.add(
            new Entry(
                file.key().substring(prefix.length()), false, file.size(), file.lastModified()));
      }
      for (CommonPrefix child : page.commonPrefixes()) {
        String name = child.prefix().substring(prefix.length()).replace("/", "");
        entries.add(new Entry(name, true, 0, Instant.EPOCH));
      }
      token = page.isTruncated() ? page.nextContinuationToken() : null;
    } while (token != null);
    // Consoles create a folder as an empty object with the folder's own name.
    entries.removeIf(entry -> entry.name().isEmpty());
    return entries;
  }

  private ListObjectsV2Response page(String name, String prefix, @Nullable String token)
      throws IOException {
    ListObjectsV2Response page =
        client.send(
            "list",
            name,
            s3 ->
                s3.listObjectsV2(
                    list ->
                        list.bucket(address.bucket())
                            .prefix(prefix)
                            .delimiter("/")
                            .continuationToken(token)));
    // The SDK takes a web page for an empty listing, and a lost cluster would then begin empty.
    String next = Objects.requireNonNullElse(page.nextContinuationToken(), "");
    if (page.isTruncated() == null
        || (page.isTruncated() && (next.isEmpty() || next.equals(token)))) {
      throw client.failure(
          "list", name, new IOException("the endpoint's answer is not a listing of S3"));
    }
    return page;
  }

  @Override
  public InputStream read(String name) throws IOException {
    try {
      return new BucketDownload(client, address, name);
    } catch (NoSuchFileException e) {
      // Fails if the whole bucket is missing, for which some vendors answer NoSuchKey too.
      page(name, address.key(name), null);
      throw e;
    }
  }

  @Override
  public Upload write(String name) {
    return new BucketUpload(client, address, name);
  }

  @Override
  public boolean create(String name, byte[] content) throws IOException {
    BucketUpload upload = new BucketUpload(client, address, name);
    upload.write(content);
    return upload.completeIfAbsent();
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      client.send(
          "delete",
          name,
          s3 -> s3.deleteObject(delete -> delete.bucket(address.bucket()).key(address.key(name))));
    } catch (NoSuchFileException e) {
      // Amazon reports a success for a missing object, and Google does not.
    }
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
