package io.metastore.app.rest;

import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.tools.terminal.OutputRow;

/** Resources {@code /members} and {@code /members/{id}}. */
final class MemberResource {
  private MemberResource() {}

  /** Lists the members as the leader knows them. */
  static void list(ApiRequest request) {
    request.parameters().only();
    request.answer(
        ClusterGrpc.getMemberListMethod(),
        MemberListRequest.newBuilder().setLinearizable(true).build(),
        response -> ResponseJson.list(response.getMembersList(), MemberResource::row));
  }

  private static OutputRow row(Member member) {
    return new OutputRow()
        .with("id", ResponseJson.id(member.getID()))
        .with("name", member.getName())
        .with("peer_urls", member.getPeerURLsList())
        .with("client_urls", member.getClientURLsList())
        .with("learner", member.getIsLearner())
        .with("replica", member.getMetastoreReplica());
  }

  /** Adds a member, which can then be started. */
  static void add(ApiRequest request) {
    Parameters parameters = request.parameters().only("peer_url", "learner");
    parameters.require("peer_url", "the URL at which the other members reach the new one");
    request.answer(
        ClusterGrpc.getMemberAddMethod(),
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(parameters.texts("peer_url"))
            .setIsLearner(parameters.flag("learner"))
            .build(),
        response -> ResponseJson.object(201, row(response.getMember())));
  }

  /** Gives a learner a vote. */
  static void promote(ApiRequest request) {
    request.parameters().only();
    request.change(
        204,
        ClusterGrpc.getMemberPromoteMethod(),
        MemberPromoteRequest.newBuilder().setID(request.id()).build());
  }

  /** Removes a member for good. */
  static void remove(ApiRequest request) {
    request.parameters().only();
    request.change(
        204,
        ClusterGrpc.getMemberRemoveMethod(),
        MemberRemoveRequest.newBuilder().setID(request.id()).build());
  }
}
