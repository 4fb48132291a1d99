/**
 * Snapshots for clients: a file of the running store, in etcd's format or in MetaStore's, sent in
 * pieces.
 *
 * <p>{@link io.metastore.core.backup.send.SnapshotSender} has threads of its own, so that neither
 * commits nor reads wait for a snapshot. A snapshot is read from the store while the client
 * receives it.
 */
@NullMarked
package io.metastore.core.backup.send;

import org.jspecify.annotations.NullMarked;
