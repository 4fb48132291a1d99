package io.metastore.s3;

import io.metastore.api.destination.BackupTarget;
import io.metastore.api.destination.BackupTargetProvider;
import java.net.URI;

/** Opens addresses of the form {@code s3://bucket/prefix?option=value&option=value}. */
public final class BucketProvider implements BackupTargetProvider {
  /** Called by {@link java.util.ServiceLoader}. */
  public BucketProvider() {}

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public BackupTarget open(URI address) {
    return new BucketTarget(BucketAddress.parse(address));
  }
}
