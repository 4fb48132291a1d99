package io.metastore.raft.ratis;

import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.incarnation.PeerVersions;
import io.metastore.raft.incarnation.Removals;
import java.util.Set;
import java.util.function.Consumer;

/**
 * This member, as its transport needs to know it.
 *
 * @param hasCommitted true if an earlier run has committed an entry
 * @param unrecordedFounder true if it is a founder that may have run without a record of its
 *     incarnation
 * @param address host and port under which the others reach this member
 * @param seeds addresses of the other members in the options
 * @param failed receives a failure that must stop the member
 */
record LocalMember(
    DataDirectory.Identity identity,
    Incarnation incarnation,
    boolean hasCommitted,
    boolean unrecordedFounder,
    String address,
    Set<String> seeds,
    Removals removals,
    PeerVersions versions,
    Consumer<Throwable> failed) {}
