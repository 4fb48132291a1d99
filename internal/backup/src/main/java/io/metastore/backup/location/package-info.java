/**
 * Places that keep backups. A {@link io.metastore.backup.location.Location} names a file or folder
 * in a directory or a bucket. Everything here may block for long.
 */
@NullMarked
package io.metastore.backup.location;

import org.jspecify.annotations.NullMarked;
