/**
 * The target of backups for {@code s3://bucket/prefix}, on the AWS SDK.
 *
 * <p>The SDK is loaded at the first request. Each request has threads of its own, so that the
 * caller can be interrupted. The package uses only metastore-api and the SDK, and logs nothing.
 */
@NullMarked
package io.metastore.s3;

import org.jspecify.annotations.NullMarked;
