package io.metastore.raft.transport;

import io.metastore.raft.options.RaftLogOptions;
import java.net.ProtocolException;

/** Reasons why the other end of a connection does not speak this member's protocol. Stateless. */
public final class Misfits {
  static final String USES_TLS = "the other side uses TLS, and this member does not";
  static final String USES_NO_TLS = "the other side uses no TLS, and this member does";

  private static final String BUILT_IN = RaftLogOptions.DEFAULT.peerTransport();

  /** First two bytes of a client that uses TLS, and of a server that refuses one without it. */
  private static final int TLS_HANDSHAKE = 0x1603;

  private static final int TLS_ALERT = 0x1503;

  /** First bytes of a client of HTTP/2: "PRI ". */
  public static final int HTTP_2_CLIENT = 0x50524920;

  /** First bytes of a server of HTTP/2: a SETTINGS frame, without the low byte of its length. */
  private static final int HTTP_2_SERVER = 0x00000004;

  private static final int HTTP_2_SERVER_MASK = 0xffff00ff;

  private Misfits() {}

  /**
   * Returns what is at the other end.
   *
   * @param first first four bytes from there
   * @param own name of this member's transport
   */
  public static ProtocolException of(int first, String own) {
    int twoBytes = first >>> Short.SIZE;
    if (twoBytes == TLS_HANDSHAKE || twoBytes == TLS_ALERT) {
      return new ProtocolException(USES_TLS);
    }
    if (first >>> Byte.SIZE == FrameSocket.MAGIC >>> Byte.SIZE) {
      return own.equals(BUILT_IN)
          ? new ProtocolException("the other side is a member of another release")
          : builtIn(own);
    }
    if (first == HTTP_2_CLIENT) {
      return otherTransport("is a client at the wrong port, or has --peer-transport=grpc", own);
    }
    return (first & HTTP_2_SERVER_MASK) == HTTP_2_SERVER
        ? otherTransport("has --peer-transport=grpc", own)
        : noMember();
  }

  /** Returns the reason for an other end that has the built-in transport, unlike this member. */
  public static ProtocolException builtIn(String own) {
    return otherTransport("has --peer-transport=" + BUILT_IN, own);
  }

  /** Returns the reason for an other end without TLS. */
  public static ProtocolException noTls() {
    return new ProtocolException(USES_NO_TLS);
  }

  /** Returns the reason for an other end that speaks no protocol of members. */
  public static ProtocolException noMember() {
    return new ProtocolException("the other side is no member");
  }

  private static ProtocolException otherTransport(String other, String own) {
    return new ProtocolException(
        "the other side "
            + other
            + ", and this member has --peer-transport="
            + own
            + "; start all members with the same transport");
  }
}
