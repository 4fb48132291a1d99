/**
 * {@link io.metastore.vertx.MetastoreClusterManager}, and what it keeps in the store for Vert.x:
 * nodes, consumers of the event bus, maps, locks and counters. A <i>node</i> is one clustered
 * Vert.x instance, whether or not it is a member of the store.
 *
 * <p>The package uses only the public API. That API blocks, so no thread of Vert.x calls it, except
 * through the synchronous maps. A call runs on a virtual thread of its own. Each node also has one
 * thread that writes its keys, and one that tells Vert.x of other nodes.
 */
@NullMarked
package io.metastore.vertx;

import org.jspecify.annotations.NullMarked;
