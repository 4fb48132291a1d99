package io.metastore.raft.options;

import java.util.Set;

/**
 * Decision table of the ways in which a member without data founds or joins a cluster (ADR 61).
 * Each constant is a row. Other code reads the columns, and never compares the constants.
 */
public enum ClusterEntry {
  /** All listed members together found the cluster. */
  FOUND(IdSource.DERIVED, Right.FOUND),
  /** A majority of the listed members founds the cluster, as etcd's installers expect. */
  FOUND_BY_MAJORITY(IdSource.DERIVED, Right.FOUND, Right.FOUND_WITHOUT_ALL),
  /** The member was added to a running cluster before. */
  ADDED(IdSource.LOOKED_UP),
  /** Like {@link #FOUND}, but the start fails if a listed member is in a cluster without it. */
  FOUND_OR_FAIL(IdSource.VERIFIED, Right.FOUND, Right.ACCEPT_JOINS),
  /** The member joins a running cluster; if there is none, all listed members together found it. */
  FOUND_OR_JOIN(IdSource.REQUESTED, Right.FOUND, Right.ACCEPT_JOINS, Right.PROMOTE_ITSELF),
  /** The member adds itself to a running cluster, and is promoted when it has caught up. */
  JOIN(IdSource.REQUESTED, Right.ACCEPT_JOINS, Right.PROMOTE_ITSELF),
  /** The member adds itself to a running cluster, and stays a learner. */
  JOIN_AS_LEARNER(IdSource.REQUESTED, Right.ACCEPT_JOINS),

  /** The member adds itself to a running cluster as a replica (ADR 73). Each start must say so. */
  REPLICA(IdSource.REQUESTED);

  /** Source of the member id and the cluster id of a member without data. */
  public enum IdSource {
    /** It computes them from the listed members and the token. */
    DERIVED,
    /** It computes them, and checks that no listed member is in another cluster. */
    VERIFIED,
    /** It finds its peer URLs in the member list of the running cluster. */
    LOOKED_UP,
    /** It sends a join request, which adds it as a learner unless it is a member already. */
    REQUESTED
  }

  /** Action that a member may take without an operator. */
  public enum Right {
    /** Found a new cluster with the listed members. */
    FOUND,
    /** Found it although some listed members do not answer, and so may have data. */
    FOUND_WITHOUT_ALL,
    /** Add the sender of a join request as a learner. */
    ACCEPT_JOINS,
    /** Ask for its own promotion while it is a learner. */
    PROMOTE_ITSELF
  }

  private final IdSource idSource;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
  private final Set<Right> rights;

  ClusterEntry(IdSource idSource, Right... rights) {
    this.idSource = idSource;
    this.rights = Set.of(rights);
  }

  /** Returns where the member gets its ids. */
  public IdSource idSource() {
    return idSource;
  }

  /** Returns true if the member has a right. */
  public boolean may(Right right) {
    return rights.contains(right);
  }

  /** Returns true if the member sends join requests. */
  public boolean addsItself() {
    return idSource == IdSource.REQUESTED;
  }

  /** Returns true if founding an empty cluster takes all listed members. */
  public boolean foundsOnlyWithAll() {
    return !may(Right.FOUND_WITHOUT_ALL);
  }

  /** Returns true if the member is a replica: it serves clients, and never votes. */
  public boolean isReplica() {
    return this == REPLICA;
  }

  /** Returns true if a founder keeps looking for a running cluster until its log has an entry. */
  public boolean foundsProvisionally() {
    return idSource == IdSource.VERIFIED || idSource == IdSource.REQUESTED;
  }
}
