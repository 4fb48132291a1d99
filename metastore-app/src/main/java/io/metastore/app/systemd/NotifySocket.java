package io.metastore.app.systemd;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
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

  private final byte[] address;
  private final Function socket = Function.of("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private final Function sendto =
      Function.of("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
  private final Function close = Function.of("close", JAVA_INT, JAVA_INT);

  private NotifySocket(byte[] address) {
    this.address = address;
  }

  /**
   * Returns the socket with a name. It need not exist yet.
   *
   * @param name a path, or {@code @} and a name in the abstract namespace
   * @throws IOException if the name is too long, or the JVM forbids native calls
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
    ByteBuffer address = ByteBuffer.allocate(Short.BYTES + bytes.length);
    address.order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(bytes);
    try {
      return new NotifySocket(address.array());
    } catch (IllegalCallerException e) {
      throw new IOException("cannot call the C library: " + e, e);
    }
  }

  /** Sends one datagram, by a new socket, because systemd may have replaced its own. */
  @Override
  public void send(String message) throws IOException {
    int descriptor = (int) socket.call((int) AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocateFrom(JAVA_BYTE, message.getBytes(StandardCharsets.UTF_8));
      MemorySegment to = arena.allocateFrom(JAVA_BYTE, address);
      sendto.call(descriptor, text, text.byteSize(), MSG_DONTWAIT, to, address.length);
    } finally {
      close.call(descriptor);
    }
  }

  /** Function of the C library that returns a negative number and sets errno if it fails. */
  private record Function(String name, MethodHandle handle) {
    @SuppressWarnings("restricted") // The start script allows this module native access.
    static Function of(String name, MemoryLayout result, MemoryLayout... parameters) {
      Linker linker = Linker.nativeLinker();
      return new Function(
          name,
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow(name),
              FunctionDescriptor.of(result, parameters),
              Linker.Option.captureCallState("errno")));
    }

    long call(Object... arguments) throws IOException {
      // On Linux, the state consists of errno alone.
      MemorySegment state = Arena.ofAuto().allocate(Linker.Option.captureStateLayout());
      long result;
      try {
        result = ((Number) handle.bindTo(state).invokeWithArguments(arguments)).longValue();
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call " + name, e);
      }
      if (result < 0) {
        throw new IOException(name + " failed with errno " + state.get(JAVA_INT, 0));
      }
      return result;
    }
  }
}
