package io.metastore.app.gateway;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.http.Backpressure;
import io.metastore.app.http.Body;
import io.metastore.app.http.HttpExchange;
import io.metastore.app.http.HttpListener;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.HttpStream;
import io.metastore.app.http.Outlet;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Client of a {@link ServiceCall} that speaks JSON, over an HTTP request or a WebSocket.
 *
 * <p>A call with one response answers with a JSON object and the HTTP status of the call; a large
 * object is sent in chunks. Every other call begins its response with the first message and sends
 * one line for each.
 *
 * <p>The attributes of the call have the client's address, but no TLS session. So a client
 * certificate does not identify a user here, as in etcd: a proxy's certificate would speak for
 * everybody behind it.
 */
final class GatewayCall<Q extends Message, R extends Message>
    implements ServiceCall.QueueingReceiver<R>, HttpListener {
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
  private final ServiceCall<Q, R> call;

  // The event loop closes the call at a malformed request, while the service may send a message.
  private final ReentrantLock sending = new ReentrantLock();
  // Written by the thread that sends the first message.
  private volatile @Nullable HttpStream stream;
  private volatile int readyThreshold = HttpStream.UNSENT_BYTES_MAX;
  // Belongs to the thread that responds.
  private @Nullable R response;
  // The event loop owns all fields below.
  private @Nullable Body body;
  private @Nullable JsonRequests<Q> requests;
  private boolean refused;

  /**
   * Creates a call.
   *
   * @param webSocket takes the responses; null if the requests are in the body
   */
  GatewayCall(GatewayMethod<Q, R> method, HttpExchange exchange, @Nullable HttpStream webSocket) {
    this.method = method;
    this.exchange = exchange;
    this.stream = webSocket;
    this.webSocket = webSocket != null;
    if (webSocket == null) {
      takeRequests(exchange.call().takeBody());
    }
    Attributes client =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, exchange.call().client().address())
            .set(Outlet.KEY, exchange::outlet)
            .build();
    this.call = new ServiceCall<>(method.definition(), client, exchange.executor(), this);
  }

  /** Starts the call. */
  void start(Metadata headers) {
    exchange.listen(this);
    call.start(headers);
  }

  /** Parses only the requests that the service wants, because nothing counts the others. */
  @Override
  public void requestWanted() {
    try {
      while (call.wantsRequest()) {
        Q request = requests == null ? null : requests.next();
        if (request == null || method.takesOneRequest()) {
          dropRequests();
        }
        if (request == null && webSocket) {
          exchange.requestMessage();
          return;
        } else if (method.takesOneRequest()) {
          // An empty body is an empty request.
          call.pass(request == null ? method.prototype() : request);
          call.halfClose();
        } else if (request == null) {
          call.halfClose();
        } else {
          call.pass(request);
        }
      }
    } catch (RefusedRequestException e) {
      dropRequests();
      refused = true;
      sending.lock();
      try {
        call.close(e.status(), new Metadata());
      } finally {
        sending.unlock();
      }
    }
  }

  private void takeRequests(Body json) {
    body = json;
    requests = new JsonRequests<>(method.prototype(), json.bytes(), method.limits());
  }

  private void dropRequests() {
    if (body != null) {
      body.close();
    }
    body = null;
    requests = null;
  }

  @Override
  public void ready() {
    call.ready();
  }

  @Override
  public boolean countsResponse() {
    return true;
  }

  @Override
  public void ended(boolean complete) {
    dropRequests();
    call.end(complete && !refused);
  }

  @Override
  public boolean isReady() {
    HttpStream begun = stream;
    return begun == null || begun.isReady();
  }

  @Override
  public void setReadyThreshold(int bytes) {
    readyThreshold = bytes;
    HttpStream ofWebSocket = stream;
    if (ofWebSocket != null) {
      ofWebSocket.setReadyThreshold(bytes);
    }
  }

  @Override
  public void message(Body ofWebSocket) {
    takeRequests(ofWebSocket);
    requestWanted();
  }

  @Override
  public void message(R message) {
    if (method.sendsOneResponse()) {
      response = message;
      return;
    }
    sending.lock();
    try {
      if (call.hasEnded()) {
        return;
      }
      if (message.getSerializedSize() <= WHOLE_LINE_BYTES_MAX) {
        begin().write(JsonWriter.result(message));
      } else if (webSocket) {
        begin().writeAsOneFrame(out -> JsonWriter.result(message, out));
      } else {
        begin().write(out -> JsonWriter.result(message, out), () -> {});
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a message of a stream as JSON", e);
    } finally {
      sending.unlock();
    }
  }

  @Override
  public void large(OpenResponse<?> large, Backpressure client) throws IOException {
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
  public void closed(Status status) {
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
}
