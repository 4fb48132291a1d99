/**
 * Reads of keys at a revision: Range, with etcd's rules for limit, filters and sort order, and the
 * streamed range, which returns the same in chunks.
 *
 * <pre>
 *   revision of the read     keyspaces                  cost
 *   the newest               CURRENT                    one get, or one scan
 *   an older one             CURRENT and VERSIONS       a merge of two scans
 * </pre>
 *
 * <p>A separate value costs one more get, when the reply is known to have room for it.
 *
 * <p>A page costs its own keys: the rest of its range is counted by {@code core.count}.
 *
 * <p>Everything here reads a view that the caller holds, and runs on any thread. A long range takes
 * long, so callers keep it off event loops. May use {@code core.mvcc}, {@code core.count}, {@code
 * core.keyindex} and the storage SPI.
 */
@NullMarked
package io.metastore.core.mvcc.range;

import org.jspecify.annotations.NullMarked;
