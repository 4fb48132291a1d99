/**
 * Backups that a member saves by itself.
 *
 * <p>A {@link io.metastore.api.backup.BackupPlan} says where and when. A directory always works as
 * the target. A bucket needs the module metastore-backup-s3.
 */
@NullMarked
package io.metastore.api.backup;

import org.jspecify.annotations.NullMarked;
