package io.metastore.app.http;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.account.Account;
import io.metastore.protocol.logging.LogLine;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Request and its response. The endpoint begins exactly one response: a whole one with {@link
 * #reply}, or one in parts with {@link #stream}.
 *
 * <p>Any thread may begin the response. The other methods belong to {@link Endpoint#serve} and to
 * the listener, which run on the event loop of the connection. After the client has left, a
 * response is dropped.
 */
public final class HttpExchange {
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);
  private static final int NO_CONTENT = 204;
  private static final int NOT_MODIFIED = 304;
  private static final HttpListener NONE = new HttpListener() {};

  private final Responder responder;
  private final HttpCall call;
  private final UnreadResponses unsent;
  // The event loop owns all fields below.
  private final HttpHeaders headers = new DefaultHttpHeaders();
  private HttpListener listener = NONE;
  private @Nullable WebSocketConnection webSocket;
  private boolean begun;
  private boolean ended;

  HttpExchange(Responder responder, HttpCall call, UnreadResponses unsent) {
    this.responder = responder;
    this.call = call;
    this.unsent = unsent;
  }

  /** Lets an endpoint serve the request. If it throws an exception, the client gets status 500. */
  void passTo(Endpoint endpoint) {
    try {
      endpoint.serve(this);
    } catch (RuntimeException e) {
      reply(failed(e));
    }
  }

  /** Returns the request. */
  public HttpCall call() {
    return call;
  }

  /** Returns the event loop of the connection, which runs tasks one after the other. */
  public ScheduledExecutorService executor() {
    return responder.executor();
  }

  /**
   * Sets the receiver of the client's end. Without a receiver, nobody notices that a client has
   * left before the response is sent, because that takes reading.
   */
  public void listen(HttpListener receiver) {
    listener = receiver;
    responder.watchClient();
  }

  /** Adds a header to the response, whichever response it will be. */
  public void addHeader(CharSequence name, String value) {
    headers.add(name, value);
  }

  /**
   * Returns false if work for a large response must be refused, because too many others are still
   * unsent. Any thread may call this.
   */
  public boolean admitsLargeReply() {
    return unsent.admitsUnknownSize(account().flow());
  }

  private Account account() {
    return Account.of(call.client().address(), call::header);
  }

  /** Sends a whole response. */
  public void reply(HttpReply reply) {
    if (responder.executor().inEventLoop()) {
      send(reply);
    } else {
      responder.executor().execute(() -> send(reply));
    }
  }

  /** Sends a whole response when it is complete. If it fails, the client gets status 500. */
  public void reply(CompletionStage<HttpReply> pending) {
    var _ =
        pending.whenComplete((reply, failure) -> reply(reply == null ? failed(failure) : reply));
  }

  private HttpReply failed(@Nullable Throwable failure) {
    LogLine.error(LOG)
        .addKeyValue("uri", call.target())
        .setCause(failure)
        .log("HTTP request failed unexpectedly, answering 500");
    return HttpReply.problem(
        500, ErrorCode.Status.INTERNAL.value(), "internal error, see the server's log");
  }

  private void send(HttpReply reply) {
    if (!begin()) {
      return;
    }
    byte[] body = reply.body();
    HttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(reply.status()),
            Unpooled.wrappedBuffer(body));
    // These two have no body. The length of a 304 would be that of the unsent body.
    if (reply.status() != NO_CONTENT && reply.status() != NOT_MODIFIED) {
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
    }
    complete(response, reply.contentType());
    reply.headers().forEach((name, value) -> response.headers().set(name, value));
    ChannelFuture sent = responder.send(response);
    if (!listener.countsResponse()) {
      unsent.new Recipient(this::account, call.method(), outlet()).holdUntil(sent, body.length);
    }
    endAfter(sent);
  }

  /** Begins a response in parts. */
  public HttpStream stream(int status, String contentType) {
    return stream(status, contentType, Map.of());
  }

  /** Begins a response in parts, with further headers. */
  public HttpStream stream(int status, String contentType, Map<String, String> more) {
    responder
        .executor()
        .execute(
            () -> {
              if (begin()) {
                HttpResponse response =
                    new DefaultHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
                complete(response, contentType);
                more.forEach((name, value) -> response.headers().set(name, value));
                var _ = responder.send(response);
              }
            });
    return new HttpStream(
        this,
        (part, first, last) -> responder.send(new DefaultHttpContent(Unpooled.wrappedBuffer(part))),
        () -> responder.send(LastHttpContent.EMPTY_LAST_CONTENT));
  }

  /** Returns true if the client asks for a WebSocket. Clients open one with HTTP/1.1. */
  public boolean asksForWebSocket() {
    return responder instanceof Http1Responder && WebSocketConnection.isRequestedBy(call);
  }

  /**
   * Begins a WebSocket, to a client that asks for one. Each part of the stream is a text message.
   *
   * @param protocol name that the server accepts as the protocol of the messages
   * @param messageBytesMax size of the longest message of the client
   */
  public HttpStream webSocket(String protocol, int messageBytesMax) {
    if (!(responder instanceof Http1Responder http1)) {
      throw new IllegalStateException("a WebSocket over HTTP/2 for " + call.target());
    }
    begin();
    http1.connection().closeAfterResponse();
    ChannelPipeline pipeline = http1.ctx().pipeline();
    WebSocketConnection opened =
        WebSocketConnection.open(
            this, pipeline, http1.connection().input(), protocol, messageBytesMax, headers);
    webSocket = opened;
    WebSocketOutput output = opened.output();
    return new HttpStream(
        this,
        output,
        () -> output.close(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE)));
  }

  /** Requests one message of a client that uses a WebSocket. The listener gets it. */
  public void requestMessage() {
    WebSocketConnection opened = webSocket;
    if (opened != null && !ended) {
      opened.request();
    }
  }

  /** Returns false if the client has left. */
  private boolean begin() {
    if (begun) {
      throw new IllegalStateException("second response to " + call.target());
    }
    begun = true;
    call.takeBody().close(); // a client may leave thousands of responses unread
    return !ended;
  }

  private void complete(HttpResponse response, String contentType) {
    HttpHeaders all = response.headers();
    all.set(HttpHeaderNames.DATE, DATE.format(Instant.now()));
    if (!contentType.isEmpty()) {
      all.set(HttpHeaderNames.CONTENT_TYPE, contentType);
      all.set("x-content-type-options", "nosniff");
    }
    all.setAll(headers);
  }

  /** Ends the exchange when the last part of the response is sent, or cannot be sent. */
  void endAfter(ChannelFuture last) {
    last.addListener(sent -> end(sent.isSuccess()));
  }

  /**
   * Breaks off the response: HTTP/1.1 closes the connection, and HTTP/2 resets the stream. Any
   * thread may call this.
   */
  public void abort() {
    responder.executor().execute(() -> end(false));
  }

  /** Returns a new outlet for the response. Any thread may call this. */
  public Outlet outlet() {
    return new Outlet(
        responder.ctx().channel(),
        new Outlet.Wire() {
          @Override
          public long progress(long ofSocket) {
            return responder.progress(ofSocket);
          }

          @Override
          public void reset(boolean repeatable) {
            end(false);
          }
        });
  }

  /** Ends the exchange, unless it has ended. */
  void end(boolean complete) {
    if (!ended) {
      ended = true;
      call.takeBody().close();
      listener.ended(complete);
      responder.ended(complete);
    }
  }

  boolean hasEnded() {
    return ended;
  }

  HttpListener listener() {
    return listener;
  }
}
