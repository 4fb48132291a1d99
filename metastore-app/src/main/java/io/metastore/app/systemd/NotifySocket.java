package io.metastore.app.systemd;

import static io.metastore.app.systemd.CFunction.Type.ADDRESS;
import static io.metastore.app.systemd.CFunction.Type.JAVA_INT;
import static io.metastore.app.systemd.CFunction.Type.JAVA_LONG;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Socket of the service manager: a Unix socket for datagrams, which the JDK's channels cannot use.
 * Thread-safe. The constants are those of Linux.
 */
final class NotifySocket implements Notifications.Receiver {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_DONTWAIT = 0x40;

  /** Size of {@code sun_path} in {@code struct sockaddr_un}. */
  private static final int NAME_BYTES_MAX = 108;

  private final ByteBuffer address;
  private final CFunction socket;
  private final CFunction sendto;
  private final CFunction close;

  private NotifySocket(ByteBuffer address) throws IOException {
    this.address = address;
    socket = CFunction.of("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
    sendto =
        CFunction.of(
            "sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
    close = CFunction.of("close", JAVA_INT, JAVA_INT);
  }

  /**
   * Returns the socket with a name. It need not exist yet.
   *
   * @param name a path, or {@code @} and a name in the abstract namespace
   * @throws IOException if the name is too long, or the C library cannot be called
   */
  static NotifySocket of(String name) throws IOException {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > NAME_BYTES_MAX) {
      throw new IOException("the name of a socket has at most " + NAME_BYTES_MAX + " bytes");
    }
    if (name.startsWith("@")) {
      bytes[0] = 0;
    }
    // Without padding, which would be a part of an abstract name.
    ByteBuffer address = ByteBuffer.allocateDirect(Short.BYTES + bytes.length);
    return new NotifySocket(
        address.order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(bytes).flip());
  }

  /** Sends one datagram, by a new socket, because systemd may have replaced its own. */
  @Override
  public void send(String message) throws IOException {
    byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
    ByteBuffer text = ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    int descriptor = (int) socket.call((int) AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    try {
      sendto.call(descriptor, text, (long) bytes.length, MSG_DONTWAIT, address, address.limit());
    } finally {
      close.call(descriptor);
    }
  }
}
