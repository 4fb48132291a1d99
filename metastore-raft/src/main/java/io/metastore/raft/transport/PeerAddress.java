package io.metastore.raft.transport;

/**
 * Target of a connection: a peer port, and the member that must answer there. An address can lead
 * to another member, for example when a container gets the IP address of one that has ended.
 *
 * @param member id of the member; 0 if any member will do
 * @param address host and port, or the URL of a Unix socket
 */
public record PeerAddress(long member, String address) {
  /** Returns the target for the member that has an address, whichever it is. */
  public static PeerAddress anyMemberAt(String address) {
    return new PeerAddress(0, address);
  }

  /** Returns true if the sender of a greeting is the wanted member. */
  boolean accepts(Greeting greeting) {
    return member == 0 || member == greeting.member();
  }

  @Override
  public String toString() {
    return address;
  }
}
