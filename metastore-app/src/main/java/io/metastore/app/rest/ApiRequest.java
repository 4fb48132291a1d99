package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.metastore.api.Bytes;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.Account;
import io.metastore.app.account.CallOrigin;
import io.metastore.app.audit.AuditedRequest;
import io.metastore.app.auth.CertificateUser;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.http.Backpressure;
import io.metastore.app.http.Body;
import io.metastore.app.http.HttpCall;
import io.metastore.app.http.HttpExchange;
import io.metastore.app.http.HttpListener;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.HttpStream;
import io.metastore.app.http.Outlet;
import io.metastore.core.fair.Flow;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.task.Failures;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Request to a route, with the means to call gRPC methods for its client and to answer it. Any
 * thread may use it. The calls end with the exchange.
 */
final class ApiRequest implements HttpListener {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final HttpExchange exchange;
  private final Services services;
  private final String name;
  // The event loop owns both.
  private final List<ServiceCall<?, ?>> calls = new ArrayList<>();
  private boolean ended;
  private @Nullable Future<?> repeated;
  // Set before the first call of a restore, and otherwise 0.
  private volatile long restoredRevision;

  // True if the response comes from work, so that no open call stands for its memory.
  private volatile boolean worked;

  /**
   * Services of a server.
   *
   * @param methods gRPC methods by full name
   * @param certificateUser returns the user that a client's certificate names; empty if none
   * @param accounts returns whose request it is
   * @param workers runs the requests that take many calls
   */
  record Services(
      Map<String, ServerMethodDefinition<?, ?>> methods,
      Function<SSLSession, Optional<String>> certificateUser,
      BiFunction<Attributes, Metadata, Account> accounts,
      Workers workers) {}

  /**
   * Creates a request.
   *
   * @param name name of the resource: the variable part of the path, one character for each byte
   */
  ApiRequest(HttpExchange exchange, Services services, String name) {
    this.exchange = exchange;
    this.services = services;
    this.name = name;
  }

  /** Returns the request as it arrived. */
  HttpCall http() {
    return exchange.call();
  }

  /** Returns the name of the resource. */
  ByteString name() {
    return ByteString.copyFrom(name, StandardCharsets.ISO_8859_1);
  }

  /** Returns the name of the resource as a key of the typed API. */
  Bytes key() {
    return Bytes.copyOf(name.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Returns the name of the resource as one key, which must not be empty. */
  Bytes oneKey() {
    if (name.isEmpty()) {
      throw ProblemException.of(ErrorCode.EMPTY_KEY);
    }
    return key();
  }

  /** Returns the name of the resource as an id. */
  long id() {
    return Parameters.parseId("the id in the path", name);
  }

  /** Returns the parameters. */
  Parameters parameters() {
    return Parameters.of(http());
  }

  /** Returns true if the client asks for JSON where another format is the default. */
  boolean wantsJson() {
    return http().header("accept").contains(HttpReply.JSON);
  }

  /** Calls a method that has one response. The future fails with a {@link ProblemException}. */
  <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
    OneResponse<R> receiver = new OneResponse<>();
    open(method, receiver).sendLast(request);
    return receiver.response;
  }

  /**
   * Reads a large response into memory. Blocks.
   *
   * @throws MetastoreException with {@code REPLY_TOO_LARGE} for a list that does not fit
   */
  Object whole(OpenResponse<?> response) {
    if (response.outline() instanceof RangeResponse range
        && range.getCount() > 1
        && response.size() > services.workers().listBytesMax()) {
      throw MetastoreException.of(ErrorCode.REPLY_TOO_LARGE);
    }
    return response.whole().join();
  }

  /** Starts a call with any number of requests and responses. */
  <Q, R> ServiceCall<Q, R> open(MethodDescriptor<Q, R> method, ServiceCall.Receiver<R> receiver) {
    return open(method, receiver, attributes());
  }

  /** Starts a watch that ends when this member cannot confirm that it is current. */
  ServiceCall<WatchRequest, WatchResponse> watch(ServiceCall.Receiver<WatchResponse> receiver) {
    return open(
        WatchGrpc.getWatchMethod(),
        receiver,
        attributes().toBuilder().set(ServiceCall.CONFIRMS_PROGRESS, true).build());
  }

  private <Q, R> ServiceCall<Q, R> open(
      MethodDescriptor<Q, R> method, ServiceCall.Receiver<R> receiver, Attributes attributes) {
    ServiceCall<Q, R> call =
        new ServiceCall<>(
            definition(method.getFullMethodName()), attributes, exchange.executor(), receiver);
    Metadata headers = metadata();
    exchange
        .executor()
        .execute(
            () -> {
              if (ended) {
                call.end(false);
              } else {
                calls.add(call);
                call.start(headers);
              }
            });
    return call;
  }

  /** Ends a call before the request ends, which frees what the service keeps for it. */
  void release(ServiceCall<?, ?> call) {
    exchange
        .executor()
        .execute(
            () -> {
              if (calls.remove(call)) {
                call.end(true);
              }
            });
  }

  /** Tells the service of a call that its receiver has become ready. */
  void resume(ServiceCall<?, ?> call) {
    exchange
        .executor()
        .execute(
            () -> {
              if (!call.hasEnded()) {
                call.ready();
              }
            });
  }

  /** Calls a method, and answers with what a function makes of its response. */
  <Q, R> void answer(MethodDescriptor<Q, R> method, Q request, Function<R, HttpReply> toReply) {
    reply(call(method, request).thenApply(toReply));
  }

  /** Calls a method whose response says nothing, and answers with a status. */
  <Q, R> void change(int status, MethodDescriptor<Q, R> method, Q request) {
    answer(method, request, response -> HttpReply.empty(status));
  }

  /** Marks the writes of this request in the audit log as those of a restore to a revision. */
  void restores(long revision) {
    restoredRevision = revision;
  }

  Flow flow() {
    return services.accounts().apply(attributes(), metadata()).flow();
  }

  /** Answers with the result of work that blocks. The parameters must be read before. */
  void work(Function<CallerStore, HttpReply> work) {
    worked = true;
    CompletableFuture<HttpReply> started = services.workers().start(this, work);
    Body form = http().takeBody(); // waiting work keeps its values, also after its client has left
    reply(started.whenComplete((reply, failure) -> form.close()));
  }

  /** Refuses the request unless there is memory for a large response. */
  void requireRoom() {
    if (!exchange.admitsLargeReply()) {
      throw ProblemException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  /** Returns a gRPC method of this server. */
  @SuppressWarnings("unchecked") // the full name determines the types of the messages
  <Q, R> ServerMethodDefinition<Q, R> definition(String fullName) {
    return (ServerMethodDefinition<Q, R>)
        Objects.requireNonNull(services.methods().get(fullName), fullName);
  }

  private Attributes attributes() {
    HttpCall.Client client = http().client();
    Attributes.Builder attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, client.address())
            .set(ServiceCall.JOINS_FRAGMENTS, true)
            .set(Outlet.KEY, exchange::outlet);
    if (restoredRevision != 0) {
      attributes.set(AuditedRequest.RESTORED, restoredRevision);
    }
    client.tls().ifPresent(session -> attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session));
    if (!isOfForeignPage()) {
      client
          .tls()
          .flatMap(services.certificateUser())
          .ifPresent(user -> attributes.set(CertificateUser.KEY, user));
    }
    return attributes.build();
  }

  /**
   * Returns true if a browser sends the request for a page of another origin. It also sends the
   * user's certificate then, which the page must not profit from. It does not send tokens.
   */
  private boolean isOfForeignPage() {
    String origin = http().header(HttpHeaderNames.ORIGIN);
    // Requests for images and scripts have no Origin.
    return http().header("sec-fetch-site").endsWith("-site")
        || (!origin.isEmpty() && !origin.equals("https://" + http().header(HttpHeaderNames.HOST)));
  }

  private Metadata metadata() {
    Metadata metadata = new Metadata();
    String authorization = http().header(AUTHORIZATION.name());
    if (!authorization.isEmpty()) {
      metadata.put(AUTHORIZATION, authorization);
    }
    for (String header : CallOrigin.HEADERS) {
      metadata.put(
          Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), http().header(header));
    }
    return metadata;
  }

  /** Sends a response when it is complete, or the problem that it fails with. */
  void reply(CompletableFuture<HttpReply> pending) {
    exchange.reply(
        pending.exceptionallyCompose(
            failure -> {
              Throwable cause = Failures.cause(failure);
              return cause instanceof ProblemException refused
                  ? CompletableFuture.completedFuture(refused.reply())
                  : CompletableFuture.failedFuture(failure);
            }));
  }

  /** Sends a response. */
  void reply(HttpReply reply) {
    exchange.reply(reply);
  }

  /** Begins a response in parts. */
  HttpStream stream(String contentType, Map<String, String> headers) {
    return exchange.stream(200, contentType, headers);
  }

  /** Runs a task on the event loop at an interval, until the request ends. Call this once. */
  void repeat(Runnable task, long seconds) {
    ScheduledExecutorService loop = exchange.executor();
    loop.execute(
        () -> {
          if (!ended) {
            repeated = loop.scheduleWithFixedDelay(task, seconds, seconds, TimeUnit.SECONDS);
          }
        });
  }

  @Override
  public boolean countsResponse() {
    return !worked && !calls.isEmpty();
  }

  @Override
  public void ready() {
    calls.forEach(ServiceCall::ready);
  }

  @Override
  public void ended(boolean complete) {
    ended = true;
    calls.forEach(call -> call.end(complete));
    calls.clear();
    if (repeated != null) {
      repeated.cancel(false);
    }
  }

  /** Receiver of the only response of a call. */
  private final class OneResponse<R> implements ServiceCall.Receiver<R> {
    final CompletableFuture<R> response = new CompletableFuture<>();
    // Belongs to the thread that responds.
    private @Nullable R message;

    @Override
    public void message(R received) {
      message = received;
    }

    @Override
    @SuppressWarnings("unchecked") // it is the response of this call
    public void large(OpenResponse<?> large, Backpressure client) {
      message((R) whole(large));
    }

    @Override
    public void closed(Status status) {
      if (status.isOk()) {
        response.complete(message);
      } else {
        response.completeExceptionally(ProblemException.of(status));
      }
    }
  }
}
