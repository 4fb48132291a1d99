package io.metastore.raft.ratis;

import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Summary of the voters of a configuration, which is cached because reads ask for it.
 *
 * @param self whether this member is its only voter
 */
record Voters(RaftConfiguration configuration, boolean self) {
  static Voters of(RaftConfiguration configuration, RaftPeerId peerId) {
    Collection<RaftPeer> current = configuration.getCurrentPeers();
    return new Voters(
        configuration,
        configuration.getPreviousPeers().isEmpty()
            && current.size() == 1
            && current.iterator().next().getId().equals(peerId));
  }
}
