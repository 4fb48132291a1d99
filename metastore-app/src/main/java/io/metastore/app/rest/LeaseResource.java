package io.metastore.app.rest;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.protocol.FixedTermGrants;
import io.metastore.tools.terminal.OutputRow;
import java.util.Map;

/** Resources {@code /leases} and {@code /leases/{id}}. */
final class LeaseResource {
  private LeaseResource() {}

  /** Lists the leases. */
  static void list(ApiRequest request) {
    Parameters parameters = request.parameters().only("details", "limit", "from", "text");
    if (parameters.flag("details", parameters.hasAny("limit", "from", "text"))) {
      LeaseSurvey.list(request, parameters);
      return;
    }
    request.answer(
        LeaseGrpc.getLeaseLeasesMethod(),
        LeaseLeasesRequest.getDefaultInstance(),
        response -> ResponseJson.list(response.getLeasesList(), lease -> row(lease.getID())));
  }

  private static OutputRow row(long id) {
    return new OutputRow().with("id", ResponseJson.id(id));
  }

  /** Grants a lease that keeps its age through elections and restarts. */
  static void grant(ApiRequest request) {
    Parameters parameters = request.parameters().only("ttl", "id");
    parameters.require("ttl", "the seconds until the lease ends if nobody renews it");
    request.answer(
        LeaseGrpc.getLeaseGrantMethod(),
        FixedTermGrants.mark(
            LeaseGrantRequest.newBuilder()
                .setTTL(parameters.number("ttl"))
                .setID(parameters.id("id"))
                .build()),
        response ->
            lease(201, response.getID(), response.getTTL())
                .with(Map.of("location", "/leases/" + ResponseJson.id(response.getID()))));
  }

  private static HttpReply lease(int status, long id, long ttl) {
    return ResponseJson.object(status, row(id).with("ttl", ttl));
  }

  /** Returns the time left, and with a parameter the keys. */
  static void read(ApiRequest request) {
    boolean keys = request.parameters().only("keys").flag("keys");
    request.answer(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseTimeToLiveRequest.newBuilder().setID(request.id()).setKeys(keys).build(),
        response -> timeLeft(response, keys));
  }

  private static HttpReply timeLeft(LeaseTimeToLiveResponse response, boolean keys) {
    if (response.getTTL() < 0) {
      throw ProblemException.of(ErrorCode.LEASE_NOT_FOUND);
    }
    return ResponseJson.object(
        row(response).with("keys", keys ? ResponseJson.keys(response.getKeysList()) : null));
  }

  /** Returns the id and the times of a lease. */
  static OutputRow row(LeaseTimeToLiveResponse lease) {
    return row(lease.getID())
        .with("ttl", lease.getTTL())
        .with("granted_ttl", lease.getGrantedTTL());
  }

  /** Sets the time left to the granted one. */
  static void renew(ApiRequest request) {
    request.parameters().only();
    request.answer(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        LeaseKeepAliveRequest.newBuilder().setID(request.id()).build(),
        response -> {
          if (response.getTTL() <= 0) {
            throw ProblemException.of(ErrorCode.LEASE_NOT_FOUND);
          }
          return lease(200, response.getID(), response.getTTL());
        });
  }

  /** Ends a lease, and deletes its keys. */
  static void revoke(ApiRequest request) {
    request.parameters().only();
    request.change(
        204,
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseRevokeRequest.newBuilder().setID(request.id()).build());
  }
}
