/** A real S3 server for MetaStore's own tests of backups. */
@NullMarked
package io.metastore.support.bucket;

import org.jspecify.annotations.NullMarked;
