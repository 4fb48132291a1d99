package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.metastore.api.ClusterOperation;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Permissions;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Table of the served methods. One thread adds them all, before the first call.
 *
 * @param callers identifies the clients
 * @param learner true while this member is a learner
 * @param leaderKnown true while the cluster has a leader
 * @param resources memory and threads of all calls
 * @param requestTimeout longest time for the response to a request, unless its client sets a
 *     shorter one
 * @param metrics counters of all methods
 * @param services the added methods, by the name of their service
 */
record Methods(
    Callers callers,
    BooleanSupplier learner,
    BooleanSupplier leaderKnown,
    CallResources resources,
    Duration requestTimeout,
    CallMetrics metrics,
    Map<String, ServerServiceDefinition.Builder> services) {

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

  /** Maker of a method's calls. */
  @FunctionalInterface
  interface CallFactory<Q extends MessageLite, R extends MessageLite> {
    ServedCall<Q, R> create(
        Methods methods, CallMetrics.Method counters, ServerCall<Q, R> call, Metadata headers);
  }

  /** Returns this table for methods that need no authentication. */
  Methods unauthenticated() {
    return with(callers.unauthenticated());
  }

  /** Returns this table for methods that answer while the store is not current. */
  Methods admittedAtOnce() {
    return with(callers.admittedAtOnce());
  }

  /** Returns this table for methods that identify their callers in another way. */
  Methods with(Callers others) {
    return new Methods(others, learner, leaderKnown, resources, requestTimeout, metrics, services);
  }

  /** Adds a unary method that the store executes. */
  <Q extends MessageLite, R extends Message> void addStored(
      MethodDescriptor<Q, R> method, StoreAction<Q, R> action) {
    addQueued(method, stored(action));
  }

  /** Returns, for a call, an action that the store executes with the caller's permissions. */
  <Q, R> Function<ServedCall<?, ?>, UnaryMethod.Action<Q, R>> stored(StoreAction<Q, R> action) {
    return call -> (caller, request, timeout) -> action.start(call.store(caller), request, timeout);
  }

  /** Adds a unary method that the store executes, and whose response may be large. */
  <Q extends MessageLite, R extends Message> void addListing(
      MethodDescriptor<Q, R> method, ListingAction<Q, R> action) {
    addOpen(
        method,
        call ->
            (caller, request, timeout) ->
                action.start(call.store(caller), request, timeout, call.reader()));
  }

  /** Adds a unary method that the store executes for administrators. */
  <Q extends MessageLite, R extends Message> void addForAdmins(
      MethodDescriptor<Q, R> method, StoreAction<Q, R> action) {
    addQueued(
        method, stored(action).andThen(own -> callers.requiring(Permissions::requireAdmin, own)));
  }

  /** Adds a unary method for administrators, and for users with a role that allows an operation. */
  <Q extends MessageLite, R extends Message> void addOperation(
      ClusterOperation operation, MethodDescriptor<Q, R> method, StoreAction<Q, R> action) {
    addQueued(
        method,
        stored(action)
            .andThen(own -> callers.requiring(may -> may.requireOperation(operation), own)));
  }

  /** Adds a unary method. */
  <Q extends MessageLite, R extends Message> void add(
      MethodDescriptor<Q, R> method, UnaryMethod.Action<Q, R> action) {
    addQueued(method, call -> action);
  }

  /** Adds a unary method whose work needs its call, usually for the ticket. */
  <Q extends MessageLite, R extends Message> void addQueued(
      MethodDescriptor<Q, R> method, Function<ServedCall<?, ?>, UnaryMethod.Action<Q, R>> action) {
    // Such work holds no reply, and the audit log needs its outcome.
    addOpen(
        method,
        call ->
            (caller, request, timeout) ->
                new CallAudit.Uncancellable<>(
                    action
                        .apply(call)
                        .start(caller, request, timeout)
                        .thenApply(OpenResponse::of)));
  }

  /** Adds a method whose calls are a {@link ServerStreamMethod}. */
  <Q extends MessageLite, R extends MessageLite> void addStream(
      MethodDescriptor<Q, R> method, ServerStreamMethod.Opener<Q, R> opener, Predicate<R> last) {
    addCalls(
        method,
        (all, counters, call, headers) ->
            new ServerStreamMethod<>(all, counters, call, headers, opener, last));
  }

  private <Q extends MessageLite, R extends Message> void addOpen(
      MethodDescriptor<Q, R> method,
      Function<ServedCall<?, ?>, UnaryMethod.Action<Q, OpenResponse<R>>> actions) {
    addCalls(
        FramedResponse.writing(method),
        (all, counters, call, headers) -> new UnaryMethod<>(all, counters, call, headers, actions));
  }

  /** Adds a method of any kind. */
  <Q extends MessageLite, R extends MessageLite> void addCalls(
      MethodDescriptor<Q, R> method, CallFactory<Q, R> calls) {
    CallMetrics.Method counters = metrics.method(method);
    services
        .computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder)
        .addMethod(
            RequestMarshaller.reading(method, resources.requests().limits()),
            (call, headers) -> calls.create(this, counters, call, headers).start());
  }
}
