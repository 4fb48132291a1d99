package io.metastore.raft.ratis.rpc;

import io.metastore.raft.address.PeerLocator;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Check that a starting member does not run already, on a copy of its directory. Two processes with
 * one id could vote twice in a term. Stateless.
 */
final class DuplicateMemberCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DuplicateMemberCheck.class);

  /** Each start takes this much longer if the address drops packets until the port is open. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private DuplicateMemberCheck() {}

  /**
   * Greets at each address that this member or another one has for it, before its peer port is
   * open. The member may have moved since the copy was made.
   *
   * @throws IOException if this member answers at one
   */
  static void run(PeerSettings settings, PeerLocator locator) throws IOException {
    Set<String> addresses;
    try {
      addresses = new TreeSet<>(locator.ownAddressesAtOthers());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the start was interrupted");
    }
    addresses.add(settings.member().addresses().own());
    for (String address : addresses) {
      requireNoneAt(address, settings.own());
    }
  }

  private static void requireNoneAt(String address, LocalPeer own) throws IOException {
    try (SerialConnection connection =
        new SerialConnection(PeerAddress.anyMemberAt(address), own, TIMEOUT, TIMEOUT)) {
      if (!connection.peer().equals(own.greeting())) {
        return;
      }
    } catch (IOException e) {
      LOG.debug("no other process at the address of this member", e);
      return;
    }
    throw new IOException(
        "member "
            + MemberIds.hex(own.greeting().member())
            + " already runs at "
            + address
            + ": a further member needs an empty data directory and `member add`");
  }
}
