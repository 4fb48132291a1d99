package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Permissions;
import io.metastore.core.fair.Ticket;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Factory of served methods. Thread-safe.
 *
 * @param callers identifies the clients
 * @param learner true while this member is a learner
 * @param leaderKnown true while the cluster has a leader
 * @param limit limits of one request and of all together
 * @param deliveries sends the responses of all unary methods
 * @param requestTimeout longest time for the response to a request, unless its client sets a
 *     shorter one
 * @param metrics counters of all methods
 */
record Methods(
    Callers callers,
    BooleanSupplier learner,
    BooleanSupplier leaderKnown,
    ReceiveLimit limit,
    Deliveries deliveries,
    Duration requestTimeout,
    CallMetrics metrics) {

  /** Work of a method in the store, which checks the caller's permissions. */
  @FunctionalInterface
  interface StoreAction<Q, R> {
    /** Starts the work; must not block. */
    CompletableFuture<R> start(MetadataStore store, Q request, Duration timeout);
  }

  /** The same for a response that may be large. */
  @FunctionalInterface
  interface ListingAction<Q, R extends Message> {
    /** Starts the work; must not block. */
    CompletableFuture<OpenResponse<R>> start(
        MetadataStore store, Q request, Duration timeout, ReplyReader reader);
  }

  /** Returns a factory of methods that need no authentication. */
  Methods unauthenticated() {
    return new Methods(
        callers.unauthenticated(),
        learner,
        leaderKnown,
        limit,
        deliveries,
        requestTimeout,
        metrics);
  }

  /** Returns a factory of methods that answer while the store is not current. */
  Methods admittedAtOnce() {
    return new Methods(
        callers.admittedAtOnce(), learner, leaderKnown, limit, deliveries, requestTimeout, metrics);
  }

  /** Returns the common part of a method. To be called once for each method. */
  ServedMethod served(MethodDescriptor<?, ?> method) {
    return new ServedMethod(
        method.getFullMethodName(),
        callers,
        learner,
        leaderKnown,
        limit,
        requestTimeout,
        metrics.method(method));
  }

  /** Adds a unary method that the store executes. */
  <Q extends MessageLite, R extends Message> void addStored(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      StoreAction<Q, R> action) {
    addQueued(service, method, stored(action));
  }

  /**
   * Returns, for a call's ticket, an action that the store executes with the caller's permissions.
   */
  <Q, R> Function<Ticket, UnaryMethod.Action<Q, R>> stored(StoreAction<Q, R> action) {
    return ticket ->
        (caller, request, timeout) -> action.start(callers.store(caller, ticket), request, timeout);
  }

  /** Adds a unary method that the store executes, and whose response may be large. */
  <Q extends MessageLite, R extends Message> void addListing(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      ListingAction<Q, R> action) {
    addOpen(
        service,
        method,
        (ticket, reader) ->
            (caller, request, timeout) ->
                action.start(callers.store(caller, ticket), request, timeout, reader));
  }

  /** Adds a unary method that the store executes for administrators. */
  <Q extends MessageLite, R extends Message> void addForAdmins(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      StoreAction<Q, R> action) {
    addQueued(
        service,
        method,
        stored(action).andThen(own -> callers.requiring(Permissions::requireAdmin, own)));
  }

  /** Adds a unary method. */
  <Q extends MessageLite, R extends Message> void add(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      UnaryMethod.Action<Q, R> action) {
    addQueued(service, method, ticket -> action);
  }

  /** Adds a unary method whose work needs the ticket of its call. */
  <Q extends MessageLite, R extends Message> void addQueued(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      Function<Ticket, UnaryMethod.Action<Q, R>> action) {
    // Such work holds no reply, and the audit log needs its outcome.
    addOpen(
        service,
        method,
        (ticket, reader) ->
            (caller, request, timeout) ->
                new CallAudit.Uncancellable<>(
                    action
                        .apply(ticket)
                        .start(caller, request, timeout)
                        .thenApply(OpenResponse::of)));
  }

  private <Q extends MessageLite, R extends Message> void addOpen(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      BiFunction<Ticket, Recipient, UnaryMethod.Action<Q, OpenResponse<R>>> actions) {
    ServedMethod served = served(method);
    service.addMethod(
        FramedResponse.writing(RequestMarshaller.reading(method)),
        (call, headers) -> new UnaryMethod<>(served, call, headers, deliveries, actions).start());
  }
}
