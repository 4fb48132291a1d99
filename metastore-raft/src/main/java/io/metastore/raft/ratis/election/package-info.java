/**
 * Elections. {@code Votes} gives and counts votes, {@code TermLock} keeps them apart from appends,
 * and {@code Failover} replaces a leader whose process has ended, or whose disk stalls.
 *
 * <p>Ratis' election threads and the threads of the peer port call it. Of the adapter, this package
 * uses only {@code peer}.
 */
@NullMarked
package io.metastore.raft.ratis.election;

import org.jspecify.annotations.NullMarked;
