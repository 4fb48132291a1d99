package io.metastore.api;

import java.net.URI;
import java.util.List;

/**
 * Entry in the list of a cluster's members. Immutable.
 *
 * @param id id of the member, an unsigned 64-bit number
 * @param name name of the member; empty until it has started
 * @param peerUrls URLs at which the other members reach it
 * @param clientUrls URLs at which clients reach it; empty without a port for clients
 * @param learner true for a member without a vote
 * @param replica true for a learner that serves clients and never gets a vote
 */
public record ClusterMember(
    long id,
    String name,
    List<URI> peerUrls,
    List<URI> clientUrls,
    boolean learner,
    boolean replica) {
  /** Copies the lists. */
  public ClusterMember {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }
}
