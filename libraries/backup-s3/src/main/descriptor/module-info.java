/**
 * Buckets of Amazon S3 and of compatible stores as the target of backups, with a relocated AWS SDK.
 *
 * <p>The module exports nothing. It is open because the SDK reads its resources through the class loader.
 */
open module io.metastore.s3 {
  requires io.metastore.api;
  requires java.xml;
  requires org.slf4j;

  provides io.metastore.api.destination.BackupTargetProvider with
      io.metastore.s3.BucketProvider;

  // The SDK's client for STS finds its HTTP client in this way.
  uses io.metastore.s3.sdk.http.SdkHttpService;

  provides io.metastore.s3.sdk.http.SdkHttpService with
      io.metastore.s3.CredentialsHttpService;
}
