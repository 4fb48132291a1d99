package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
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

  /** Creates the services. */
  LockServices(Methods methods, ScopeTimer timer) {
    this.methods = methods;
    this.timer = timer;
  }

  /** Adds the methods of both services. */
  void addMethods() {
    addWaiting(
        LockGrpc.getLockMethod(),
        (store, request) -> new OneResponse<>(locks(store).lock(request)));
    methods.addStored(
        LockGrpc.getUnlockMethod(),
        (store, request, timeout) -> textOnly(new Locks(store, timer, timeout).unlock(request)));
    addWaiting(
        ElectionGrpc.getCampaignMethod(),
        (store, request) -> new OneResponse<>(elections(store).campaign(request)));
    addWaiting(
        ElectionGrpc.getObserveMethod(),
        (store, request) -> new Observed(elections(store).observe(request)));
    methods.addStored(
        ElectionGrpc.getProclaimMethod(),
        (store, request, timeout) ->
            textOnly(new Elections(store, timer, timeout).proclaim(request)));
    methods.addStored(
        ElectionGrpc.getLeaderMethod(),
        (store, request, timeout) ->
            textOnly(new Elections(store, timer, timeout).leader(request)));
    methods.addStored(
        ElectionGrpc.getResignMethod(),
        (store, request, timeout) ->
            textOnly(new Elections(store, timer, timeout).resign(request)));
  }

  private Locks locks(MetadataStore store) {
    return new Locks(store, timer, methods.requestTimeout());
  }

  private Elections elections(MetadataStore store) {
    return new Elections(store, timer, methods.requestTimeout());
  }

  private <Q extends MessageLite, R extends MessageLite> void addWaiting(
      MethodDescriptor<Q, R> method,
      BiFunction<MetadataStore, Q, ServerStreamMethod.Source<R>> opener) {
    boolean single = method.getType().serverSendsOneMessage();
    methods.addStream(
        method,
        (caller, call, request) -> opener.apply(call.store(caller), request),
        any -> single);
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
