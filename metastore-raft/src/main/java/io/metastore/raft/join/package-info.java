/**
 * Finds the cluster and the id of a starting member. {@link io.metastore.raft.options.ClusterEntry}
 * is the table of the ways to found or join, and {@code ListEntrance} carries it out with these
 * classes. The members that answer do so in {@code membership}.
 *
 * <p>Calls block on the network. This package may use {@code directory}, {@code options}, {@code
 * peer} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.join;

import org.jspecify.annotations.NullMarked;
