/**
 * The memory engine. Every keyspace is a {@link io.metastore.store.memory.Tree}, an ordered tree on
 * the heap whose nodes never change after they were published. A view is therefore only a reference
 * to the trees of one moment, and costs the same however much is stored.
 *
 * <p>One thread commits. It copies the nodes on the path to each change, at most once for a batch,
 * and publishes all new trees in one volatile write ({@link io.metastore.store.memory.Contents});
 * {@link io.metastore.store.memory.TreeEdit} shows this by an example. All other threads only read
 * published trees and need no lock.
 *
 * <p>The engine's directory holds {@code LOCK}, whose lock refuses a second open, and the
 * checkpoint file {@code store.checkpoint} with everything that was committed before the last
 * flush. A checkpoint is a directory with such a file. Nothing here uses more than the storage SPI
 * and the JDK.
 */
@NullMarked
package io.metastore.store.memory;

import org.jspecify.annotations.NullMarked;
