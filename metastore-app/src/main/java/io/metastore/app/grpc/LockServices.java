package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.core.MetadataStore;
import io.metastore.core.lock.Elections;
import io.metastore.core.lock.Locks;
import io.metastore.core.lock.Observation;
import io.metastore.core.message.LeaderResponse;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Lock and Election services. Calls may wait for other clients, and give up their place when their
 * client goes away.
 *
 * <p>Errors have the texts of etcd and the status Unknown, whatever their status in other services:
 * etcd's server executes these calls with its own client, which keeps only the text.
 */
final class LockServices {
  private final Methods methods;
  private final ScopeTimer timer;
  private final OpenStreams streams;

  /** Creates the services. */
  LockServices(Methods methods, OpenStreams streams, ScopeTimer timer) {
    this.methods = methods;
    this.timer = timer;
    this.streams = streams;
  }

  /** Returns the Lock service. To be called once. */
  ServerServiceDefinition lock() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(LockGrpc.SERVICE_NAME);
    addWaiting(
        service,
        LockGrpc.getLockMethod(),
        (store, request) -> new OneResponse<>(locks(store).lock(request)));
    methods.addStored(
        service,
        LockGrpc.getUnlockMethod(),
        (store, request, timeout) -> textOnly(new Locks(store, timer, timeout).unlock(request)));
    return service.build();
  }

  /** Returns the Election service. To be called once. */
  ServerServiceDefinition election() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(ElectionGrpc.SERVICE_NAME);
    addWaiting(
        service,
        ElectionGrpc.getCampaignMethod(),
        (store, request) -> new OneResponse<>(elections(store).campaign(request)));
    addWaiting(
        service,
        ElectionGrpc.getObserveMethod(),
        (store, request) -> new Observed(elections(store).observe(request)));
    methods.addStored(
        service,
        ElectionGrpc.getProclaimMethod(),
        (store, request, timeout) ->
            textOnly(new Elections(store, timer, timeout).proclaim(request)));
    methods.addStored(
        service,
        ElectionGrpc.getLeaderMethod(),
        (store, request, timeout) ->
            textOnly(new Elections(store, timer, timeout).leader(request)));
    methods.addStored(
        service,
        ElectionGrpc.getResignMethod(),
        (store, request, timeout) ->
            textOnly(new Elections(store, timer, timeout).resign(request)));
    return service.build();
  }

  private Locks locks(MetadataStore store) {
    return new Locks(store, timer, methods.requestTimeout());
  }

  private Elections elections(MetadataStore store) {
    return new Elections(store, timer, methods.requestTimeout());
  }

  private <Q extends MessageLite, R extends MessageLite> void addWaiting(
      ServerServiceDefinition.Builder service,
      MethodDescriptor<Q, R> method,
      BiFunction<MetadataStore, Q, ServerStreamMethod.Source<R>> opener) {
    boolean single = method.getType().serverSendsOneMessage();
    ServedMethod served = methods.served(method);
    ServerStreamMethod.Opener<Q, R> source =
        (caller, ticket, request) -> opener.apply(methods.callers().store(caller, ticket), request);
    service.addMethod(
        RequestMarshaller.reading(method),
        (call, headers) ->
            new ServerStreamMethod<>(served, call, headers, source, any -> single, streams)
                .start());
  }

  private static <R> CompletableFuture<R> textOnly(CompletableFuture<R> response) {
    return response.exceptionallyCompose(
        failure -> {
          Throwable cause = Failures.cause(failure);
          return CompletableFuture.failedFuture(
              cause instanceof MetastoreException refused
                  ? MetastoreException.of(ErrorCode.OTHER, String.valueOf(refused.getMessage()))
                  : failure);
        });
  }

  /** Source of the only response of a call. The end of the call ends the wait for it. */
  private record OneResponse<R>(CompletableFuture<R> response)
      implements ServerStreamMethod.Source<R> {
    @Override
    public CompletableFuture<R> next(BooleanSupplier hasRoom) {
      return textOnly(response);
    }

    @Override
    public void close() {
      response.completeExceptionally(MetastoreException.of(ErrorCode.CANCELED));
    }
  }

  /** Source of the responses to Observe. */
  private record Observed(Observation observation)
      implements ServerStreamMethod.Source<LeaderResponse> {
    @Override
    public CompletableFuture<LeaderResponse> next(BooleanSupplier hasRoom) {
      return textOnly(observation.next());
    }

    @Override
    public void close() {
      observation.close();
    }
  }
}
