package sweep;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Callable;

/** Calls of etcd's API, by gRPC or through the gateway. Requests are in protobuf's text format. */
interface Rpc {

  /** Sends one request. */
  Responses open(Method method, Message request) throws Exception;

  /** Reads all responses, and returns the last. */
  default Message send(Method method, Message request) throws Exception {
    try (Responses responses = open(method, request)) {
      Message last = null;
      for (Message next; (next = responses.next.call()) != null; ) {
        last = next;
      }
      return last;
    }
  }

  default Message send(Method method, String request) throws Exception {
    return send(method, method.request(request));
  }

  /** Returns a step that sends the same request each time. */
  default Row.Step step(Method method, String text) throws IOException {
    Message request = method.request(text);
    return () -> send(method, request);
  }

  /** The responses of one call. After the last, {@code next} returns null. */
  record Responses(Callable<Message> next, Closeable call) implements Closeable {
    @Override
    public void close() throws IOException {
      call.close();
    }
  }

  /** A method of gRPC, and its path in the gateway. */
  @SuppressWarnings("ImmutableEnumChecker") // A descriptor is immutable, but has no annotation.
  enum Method {
    RANGE(KVGrpc.getRangeMethod(), "kv/range"),
    PUT(KVGrpc.getPutMethod(), "kv/put"),
    DELETE(KVGrpc.getDeleteRangeMethod(), "kv/deleterange"),
    TXN(KVGrpc.getTxnMethod(), "kv/txn"),
    COMPACT(KVGrpc.getCompactMethod(), "kv/compaction"),
    WATCH(WatchGrpc.getWatchMethod(), "watch"),
    GRANT(LeaseGrpc.getLeaseGrantMethod(), "lease/grant"),
    REVOKE(LeaseGrpc.getLeaseRevokeMethod(), "lease/revoke"),
    RENEW(LeaseGrpc.getLeaseKeepAliveMethod(), "lease/keepalive"),
    TIME_TO_LIVE(LeaseGrpc.getLeaseTimeToLiveMethod(), "lease/timetolive"),
    LOCK(LockGrpc.getLockMethod(), "lock/lock"),
    UNLOCK(LockGrpc.getUnlockMethod(), "lock/unlock"),
    CAMPAIGN(ElectionGrpc.getCampaignMethod(), "election/campaign"),
    RESIGN(ElectionGrpc.getResignMethod(), "election/resign"),
    MEMBERS(ClusterGrpc.getMemberListMethod(), "cluster/member/list"),
    STATUS(MaintenanceGrpc.getStatusMethod(), "maintenance/status"),
    HASH(MaintenanceGrpc.getHashKVMethod(), "maintenance/hashkv"),
    SNAPSHOT(MaintenanceGrpc.getSnapshotMethod(), "maintenance/snapshot"),
    DEFRAGMENT(MaintenanceGrpc.getDefragmentMethod(), "maintenance/defragment"),
    LOG_IN(AuthGrpc.getAuthenticateMethod(), "auth/authenticate"),
    ADD_ROLE(AuthGrpc.getRoleAddMethod(), "auth/role/add"),
    DELETE_ROLE(AuthGrpc.getRoleDeleteMethod(), "auth/role/delete");

    final MethodDescriptor<Message, Message> descriptor;
    final String path;

    @SuppressWarnings("unchecked") // Each request is built from the method's own prototype.
    Method(MethodDescriptor<?, ?> descriptor, String path) {
      this.descriptor = (MethodDescriptor<Message, Message>) descriptor;
      this.path = path;
    }

    Message request(String text) throws IOException {
      Message.Builder request = prototype(descriptor.getRequestMarshaller()).newBuilderForType();
      TextFormat.merge(text, request);
      return request.build();
    }

    Message emptyResponse() {
      return prototype(descriptor.getResponseMarshaller());
    }

    private static Message prototype(MethodDescriptor.Marshaller<Message> marshaller) {
      return ((MethodDescriptor.PrototypeMarshaller<Message>) marshaller).getMessagePrototype();
    }
  }
}
