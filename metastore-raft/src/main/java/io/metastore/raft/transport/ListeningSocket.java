package io.metastore.raft.transport;

import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;

/** One address of the peer port. Any thread may close it, which ends {@link #accept}. */
sealed interface ListeningSocket extends Closeable {
  /**
   * Listens on a host and port, or on the file of a Unix socket, which must not exist.
   *
   * @throws IOException if the address cannot be used
   */
  static ListeningSocket open(SocketAddress address) throws IOException {
    return address instanceof UnixDomainSocketAddress file ? Unix.open(file) : Tcp.open(address);
  }

  /** Waits for the next connection. */
  Socket accept() throws IOException;

  /** Returns the address, with the chosen port in place of port 0. */
  SocketAddress address();

  boolean isClosed();

  /** Socket with a host and a port. */
  record Tcp(ServerSocket socket) implements ListeningSocket {
    private static ListeningSocket open(SocketAddress address) throws IOException {
      ServerSocket socket = new ServerSocket();
      try {
        socket.setReuseAddress(true);
        socket.bind(address);
      } catch (IOException e) {
        socket.close();
        throw e;
      }
      return new Tcp(socket);
    }

    @Override
    public Socket accept() throws IOException {
      return socket.accept();
    }

    @Override
    public SocketAddress address() {
      return socket.getLocalSocketAddress();
    }

    @Override
    public boolean isClosed() {
      return socket.isClosed();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  /** Unix domain socket, whose file is removed when it is closed. */
  record Unix(ServerSocketChannel channel, UnixDomainSocketAddress address)
      implements ListeningSocket {
    private static ListeningSocket open(UnixDomainSocketAddress file) throws IOException {
      ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      try {
        return new Unix(channel.bind(file), file);
      } catch (IOException e) {
        channel.close();
        throw new IOException(file + ": " + e.getMessage(), e);
      }
    }

    @Override
    public Socket accept() throws IOException {
      return UnixSocket.of(channel.accept());
    }

    @Override
    public boolean isClosed() {
      return !channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      if (channel.isOpen()) {
        channel.close();
        Files.deleteIfExists(address.getPath());
      }
    }
  }
}
