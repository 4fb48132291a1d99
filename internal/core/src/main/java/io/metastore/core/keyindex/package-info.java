/**
 * The key index, which lists keys with their revisions, but without reading their values.
 *
 * <p>It consists of <em>blocks</em>, which are rows of META. A block has all keys of its range.
 * Ranges whose values are small get no block, because a scan of them costs no more.
 *
 * <p>No write touches the index. It has a <em>position</em> in LOG, and one invariant: <b>a block
 * is right about every key that LOG does not have after the position.</b> A reader gets the other
 * keys from CURRENT, and scans between blocks. The {@link io.metastore.core.keyindex.KeyIndexer}
 * renews blocks and moves the position in the background. The index belongs to one member: it is in
 * no digest, hash or backup, and releases that do not know it leave it alone.
 *
 * <p>Reads run on any thread that holds a view. May use {@code core.mvcc}, {@code core.compact},
 * {@code core.index}, {@code core.quota}, {@code core.task} and the storage SPI.
 */
@NullMarked
package io.metastore.core.keyindex;

import org.jspecify.annotations.NullMarked;
