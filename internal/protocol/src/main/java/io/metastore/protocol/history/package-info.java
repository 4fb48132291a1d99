/**
 * Views of a store's past and of its tree of keys, and the way back to a revision. The command line
 * client and the REST API both use them.
 *
 * <ul>
 *   <li>{@link io.metastore.protocol.history.KeyHistory}: the versions of a key
 *   <li>{@link io.metastore.protocol.history.PrefixChanges}: the revisions that changed a prefix
 *   <li>{@link io.metastore.protocol.history.KeyDifference}: the keys that differ between two
 *       revisions
 *   <li>{@link io.metastore.protocol.history.Restoration}: a preview and a restore, from the {@link
 *       io.metastore.protocol.history.PastKeys} of the history or of a backup
 *   <li>{@link io.metastore.protocol.history.KeyTree}: the children of a prefix
 * </ul>
 *
 * <p>Everything runs on the caller's thread and keeps no state between calls. Failures of the store
 * arrive as its {@link io.metastore.api.error.MetastoreException}.
 *
 * <p>Makes only calls of the typed API, so it works with etcd too, and with the rights of the
 * caller.
 */
@NullMarked
package io.metastore.protocol.history;

import org.jspecify.annotations.NullMarked;
