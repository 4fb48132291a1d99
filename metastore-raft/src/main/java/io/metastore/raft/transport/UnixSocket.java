package io.metastore.raft.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Unix domain socket as a {@link Socket}, which TLS and timeouts of reads need. The JDK has such
 * sockets only as channels. This class has the methods that {@link FrameSocket} and TLS call; the
 * other end counts as the loopback address.
 *
 * <p>One thread may read while another one writes. Any thread may close it, which ends both.
 */
final class UnixSocket extends Socket {
  /** Channel that does not block, with a selector to wait in for each direction. */
  private record Open(SocketChannel channel, Selector readable, Selector writable) {}

  private final ReentrantLock lock = new ReentrantLock();
  // Both are written under the lock.
  private volatile @Nullable Open open;
  private volatile boolean closed;
  private volatile int timeoutMillis;

  /** Creates a socket that is not connected. */
  UnixSocket() throws SocketException {
    super((SocketImpl) null);
  }

  /** Returns the socket of a connected channel, and owns the channel. */
  static UnixSocket of(SocketChannel channel) throws IOException {
    UnixSocket socket = new UnixSocket();
    socket.use(channel);
    return socket;
  }

  /** Connects at once, or fails: there is no network to wait for. */
  @Override
  public void connect(SocketAddress file, int timeout) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.configureBlocking(false);
      if (!channel.connect(file)) {
        throw new SocketException(file + " accepts no connection");
      }
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    use(channel);
  }

  private void use(SocketChannel channel) throws IOException {
    Selector readable = null;
    Selector writable = null;
    lock.lock();
    try {
      if (closed) {
        throw new SocketException("Socket closed");
      }
      readable = Selector.open();
      writable = Selector.open();
      channel.configureBlocking(false).register(readable, SelectionKey.OP_READ);
      channel.register(writable, SelectionKey.OP_WRITE);
      open = new Open(channel, readable, writable);
    } catch (IOException e) {
      close(channel, readable, writable);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private Open connected() throws SocketException {
    Open now = open;
    if (now == null) {
      throw new SocketException("Socket is not connected");
    }
    return now;
  }

  @Override
  public InputStream getInputStream() throws IOException {
    Open now = connected();
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        return length == 0 ? 0 : receive(now, ByteBuffer.wrap(bytes, offset, length));
      }
    };
  }

  private int receive(Open from, ByteBuffer buffer) throws IOException {
    int timeout = timeoutMillis;
    long begun = System.nanoTime();
    while (true) {
      try {
        int count = from.channel().read(buffer);
        if (count != 0) {
          return count;
        }
      } catch (ClosedChannelException e) {
        // TLS would report any other kind as a fault of the other side.
        throw new SocketException("Socket closed");
      }
      long left = timeout - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
      if (timeout > 0 && left <= 0) {
        throw new SocketTimeoutException("Read timed out");
      }
      await(from.readable(), timeout > 0 ? left : 0);
    }
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    Open now = connected();
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
        while (buffer.hasRemaining()) {
          if (now.channel().write(buffer) == 0) {
            await(now.writable(), 0);
          }
        }
      }
    };
  }

  /** Waits until the channel may be ready; with 0 ms, without a limit. */
  private void await(Selector selector, long millis) throws IOException {
    // A selector does not wait for an interrupted thread, and a frame must not end halfway.
    if (Thread.currentThread().isInterrupted()) {
      close();
    }
    try {
      var _ = selector.select(ready -> {}, millis);
    } catch (ClosedSelectorException e) {
      throw new SocketException("Socket closed");
    }
  }

  @Override
  public void setSoTimeout(int timeout) {
    timeoutMillis = timeout;
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public int getSoLinger() {
    return -1;
  }

  @Override
  public InetAddress getInetAddress() {
    return InetAddress.getLoopbackAddress();
  }

  @Override
  public boolean isConnected() {
    return open != null;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void shutdownInput() throws IOException {
    connected().channel().shutdownInput();
  }

  @Override
  public void shutdownOutput() throws IOException {
    connected().channel().shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      closed = true;
      Open now = open;
      if (now != null) {
        close(now.channel(), now.readable(), now.writable());
      }
    } finally {
      lock.unlock();
    }
  }

  @SuppressWarnings("try") // The statement is there to close all three.
  private static void close(
      SocketChannel channel, @Nullable Selector readable, @Nullable Selector writable)
      throws IOException {
    try (readable;
        writable;
        channel) {
      // Closing a selector wakes the thread that waits in it.
    }
  }

  @Override
  public String toString() {
    return "Unix socket";
  }
}
