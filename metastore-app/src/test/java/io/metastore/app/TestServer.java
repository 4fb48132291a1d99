package io.metastore.app;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.port.Http2Client;
import io.metastore.app.server.Server;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Server over a fake node on free ports, with clients. */
public final class TestServer implements AutoCloseable {

  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final FakeNode node = new FakeNode();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Server server;
  private final int port;

  /** Start of the server, for tests that choose more than its settings. */
  @FunctionalInterface
  public interface Start {
    /** Starts a server. */
    Server run(ServerConfig config, StorageEngineProvider storage, Server.NodeStarter nodes)
        throws Exception;
  }

  /** Starts the server. */
  public TestServer() throws Exception {
    this(Server::start);
  }

  /** Starts the server in this way. */
  public TestServer(Start start) throws Exception {
    port = FreePorts.next();
    server = start.run(config(port, FreePorts.next()), new FakeEngine("fake"), options -> node);
  }

  /** Starts a server over a fake node. */
  public static Server start(ServerConfig config) throws Exception {
    return Server.start(config, new FakeEngine("fake"), options -> new FakeNode());
  }

  /** Returns settings with these ports and defaults for almost everything else. */
  public static ServerConfig config(int clientPort, int peerPort) throws Exception {
    return ServerConfig.of(
        Map.of(
            "listen-client-urls", List.of("http://127.0.0.1:" + clientPort),
            "listen-peer-urls", List.of("http://127.0.0.1:" + peerPort),
            "max-request-bytes", List.of("4096"),
            "request-timeout", List.of("60000")),
        Map.of());
  }

  /** Returns the fake node. */
  public FakeNode node() {
    return node;
  }

  /** Returns the server. */
  public Server server() {
    return server;
  }

  /** Opens a gRPC connection. */
  public ManagedChannel channel() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    channels.add(channel);
    return channel;
  }

  /** Response over HTTP. */
  public record Answer(int status, String body) {}

  /** Sends a request over HTTP/1.1 on a new connection. */
  public Answer http(String method, String path) throws IOException {
    return http(port, method, path);
  }

  /** Sends a request in either version of HTTP on a new connection. */
  public Answer http(boolean http2, String method, String path) throws IOException {
    return http(port, http2, method, path);
  }

  /** Sends a request in either version of HTTP to any server on this machine. */
  public static Answer http(int port, boolean http2, String method, String path)
      throws IOException {
    if (!http2) {
      return http(port, method, path);
    }
    try (Http2Client.Call call = Http2Client.connect(port).send(method, path, new byte[0])) {
      return new Answer(call.status(), call.text().substring("200 ".length()));
    }
  }

  /** Sends a request to any server on this machine. */
  public static Answer http(int port, String method, String path) throws IOException {
    String response =
        raw(port, method + " " + path + " HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n");
    int end = response.indexOf("\r\n\r\n");
    return new Answer(Integer.parseInt(response.substring(9, 12)), response.substring(end + 4));
  }

  /** Returns the client port. */
  public int clientPort() {
    return port;
  }

  /** Opens a plain connection whose reads time out, but only when a test fails. */
  public Socket socket() throws IOException {
    return socket(port);
  }

  private static Socket socket(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    return socket;
  }

  /** Sends bytes and reads until the server closes the connection. */
  public String raw(String bytes) throws IOException {
    return raw(port, bytes);
  }

  /** Sends bytes to any server on this machine, and reads until it closes the connection. */
  public static String raw(int port, String bytes) throws IOException {
    try (Socket socket = socket(port)) {
      socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    server.close();
  }
}
