/**
 * The count index, which tells the number of keys in a range without reading them.
 *
 * <p>It divides the keys into <em>spans</em> of some hundred keys, and keeps the number of keys in
 * each span in a B-tree, whose nodes are rows of META. An inner node has the sum for each child.
 *
 * <pre>
 *   root     [ …: 410 | m: 330 ]
 *   leaves   [ …: 130 | c: 150 | f: 130 ]   [ …: 200 | t: 130 ]
 *
 *   count of [b, u) = scan of [b, c) + (150 + 130 + 200) + scan of [t, u)
 * </pre>
 *
 * <p>A write does not touch the index. The index describes the store at a <em>position</em> in LOG,
 * and a reader adds the creations and deletions after that position. The {@link
 * io.metastore.core.count.CountIndexer} moves the position in the background. The index belongs to
 * one member: it is in no digest, hash or backup, and releases that do not know it leave it alone.
 *
 * <p>Reads run on any thread that holds a view. May use {@code core.mvcc}, {@code core.compact},
 * {@code core.index} and the storage SPI.
 */
@NullMarked
package io.metastore.core.count;

import org.jspecify.annotations.NullMarked;
