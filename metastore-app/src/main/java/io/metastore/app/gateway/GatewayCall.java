package io.metastore.app.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.app.grpc.ResponseWriter;
import io.metastore.app.http.Backpressure;
import io.metastore.app.http.HttpExchange;
import io.metastore.app.http.HttpListener;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.HttpStream;
import io.metastore.app.http.Outlet;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Call of a gRPC method by an HTTP request or a WebSocket.
 *
 * <p>As in gRPC, the service is called on the event loop, one method at a time, and sends its
 * responses from any thread, one at a time. A call with one response answers with a JSON object and
 * the HTTP status of the call; a large object is sent in chunks. Every other call begins its
 * response with the first message and sends one line for each.
 *
 * <p>The attributes of the call have the client's address, but no TLS session. So a client
 * certificate does not identify a user here, as in etcd: a proxy's certificate would speak for
 * everybody behind it.
 */
final class GatewayCall<Q extends Message, R extends Message> extends ServerCall<Q, R>
    implements HttpListener {
  /** Larger responses are encoded by the service's thread, so that the event loop is free. */
  private static final int LARGE_BYTES_MIN = 64 << 10;

  /**
   * Largest message of a stream that is sent as one chunk, which some clients rely on. That takes
   * more than three times its size on the heap.
   */
  private static final int WHOLE_LINE_BYTES_MAX = 4 << 20;

  private final GatewayMethod<Q, R> method;
  private final HttpExchange exchange;
  private final boolean webSocket;
  private final AtomicBoolean closed = new AtomicBoolean();

  // The event loop closes the call at a malformed request, while the service may send a message.
  private final ReentrantLock sending = new ReentrantLock();
  // Written by the thread that sends the first message.
  private volatile @Nullable HttpStream stream;
  private volatile boolean cancelled;
  private volatile int readyThreshold = HttpStream.UNSENT_BYTES_MAX;
  // Belongs to the thread that responds.
  private @Nullable R response;
  // The event loop owns all fields below.
  private @Nullable JsonRequests<Q> requests;
  private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
  private int requested;
  private boolean halfClosed;
  private boolean refused;

  /** Creates the call of an HTTP request. */
  GatewayCall(GatewayMethod<Q, R> method, HttpExchange exchange, JsonRequests<Q> requests) {
    this.method = method;
    this.exchange = exchange;
    this.requests = requests;
    this.webSocket = false;
  }

  /** Creates the call of a WebSocket. */
  GatewayCall(GatewayMethod<Q, R> method, HttpExchange exchange, HttpStream messages) {
    this.method = method;
    this.exchange = exchange;

    this.stream = messages;
    this.webSocket = true;
  }

  /** Starts the call. */
  void start(Metadata headers) {
    exchange.listen(this);
    service = method.definition().getServerCallHandler().startCall(this, headers);
  }

  @Override
  public void request(int count) {
    exchange
        .executor()
        .execute(
            () -> {
              requested += count;
              deliver();
            });
  }

  /** Passes requests to the service, as many as it wants. */
  private void deliver() {
    try {
      while (requested > 0 && !halfClosed && !closed.get()) {
        Q request = requests == null ? null : requests.next();
        if (request != null) {
          pass(request);
        } else if (webSocket) {
          dropRequests();
          exchange.requestMessage();
          return;
        } else if (method.takesOneRequest()) {
          pass(method.prototype()); // an empty body is an empty request
        } else {
          halfClose();
        }
      }
    } catch (JsonRequests.MalformedException e) {
      refused = true;
      halfClosed = true;
      sending.lock();
      try {
        close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()), new Metadata());
      } finally {
        sending.unlock();
      }
    }
  }

  private void pass(Q request) {
    requested--;
    service.onMessage(request);
    if (method.takesOneRequest()) {
      halfClose();
    }
  }

  private void dropRequests() {
    if (requests != null) {
      requests.close();
      requests = null; // a closed parser still keeps its input
    }
  }

  private void halfClose() {
    halfClosed = true;
    dropRequests();
    service.onHalfClose();
  }

  @Override
  public void message(byte[] message) {
    requests = new JsonRequests<>(method.prototype(), message);
    deliver();
  }

  @Override
  public void ready() {
    service.onReady();
  }

  @Override
  public boolean countsResponse() {
    return true;
  }

  @Override
  public void ended(boolean complete) {
    if (complete && !refused) {
      service.onComplete();
    } else {
      cancelled = true;
      dropRequests();
      service.onCancel();
    }
  }

  @Override
  public boolean isReady() {
    HttpStream begun = stream;
    return begun == null || begun.isReady();
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    readyThreshold = bytes;
    HttpStream ofWebSocket = stream;
    if (ofWebSocket != null) {
      ofWebSocket.setReadyThreshold(bytes);
    }
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(R message) {
    if (method.sendsOneResponse()) {
      response = message;
      return;
    }
    sending.lock();
    try {
      if (closed.get()) {
        return;
      }
      if (message.getSerializedSize() <= WHOLE_LINE_BYTES_MAX) {
        begin().write(JsonWriter.result(message));
      } else {
        begin().write(out -> JsonWriter.result(message, out), () -> {});
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a message of a stream as JSON", e);
    } finally {
      sending.unlock();
    }
  }

  private void sendLarge(OpenResponse<?> large, Backpressure client) throws IOException {
    begin().write(out -> JsonWriter.message(large, out), client);
  }

  private HttpStream begin() {
    HttpStream begun = stream;
    if (begun == null) {
      begun = exchange.stream(Errors.HTTP_OK, HttpReply.JSON);
      begun.setReadyThreshold(readyThreshold);
      stream = begun;
    }
    return begun;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (closed.getAndSet(true)) {
      return; // the request was refused before
    }
    R message = response;
    response = null; // only the JSON waits for a slow client
    HttpStream begun = stream;
    if (begun != null) {
      if (!status.isOk()) {
        begun.write(method.sendsOneResponse() ? Errors.body(status) : Errors.line(status));
      } else if (message != null) {
        begun.write(JsonWriter.message(message));
      }
      begun.end();
    } else if (!status.isOk()) {
      exchange.reply(method.sendsOneResponse() ? Errors.reply(status) : Errors.lineReply(status));
    } else if (message == null) {
      exchange.reply(ok(new byte[0]));
    } else if (message.getSerializedSize() < LARGE_BYTES_MIN) {
      exchange.executor().execute(() -> exchange.reply(ok(JsonWriter.message(message))));
    } else {
      exchange.reply(ok(JsonWriter.message(message)));
    }
  }

  private static HttpReply ok(byte[] body) {
    return new HttpReply(Errors.HTTP_OK, HttpReply.JSON, body, Map.of());
  }

  @Override
  public Attributes getAttributes() {
    return Attributes.newBuilder()
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, exchange.call().client().address())
        .set(Outlet.QUEUES, true)
        .set(Outlet.KEY, exchange::outlet)
        .set(ResponseWriter.KEY, this::sendLarge)
        .build();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method.descriptor();
  }
}
