package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.MirrorGrpc;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.grpc.stub.QuotasGrpc;
import io.metastore.app.grpc.stub.RolesGrpc;
import io.metastore.app.grpc.stub.UpgradeGrpc;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.protocol.Call;
import io.metastore.protocol.ToolCalls;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the table of calls with the server's services, which the compiler cannot do. */
final class CallTableTest {
  private static final List<Field> ROWS =
      Stream.of(Call.class, ToolCalls.class)
          .flatMap(table -> Stream.of(table.getFields()))
          .toList();

  @SuppressWarnings("unchecked") // it gets only requests of the declared type
  private static Call<Message, Message> call(Field row) throws Exception {
    return (Call<Message, Message>) row.get(null);
  }

  private static Message emptyRequest(Field row) throws Exception {
    var type = (Class<?>) ((ParameterizedType) row.getGenericType()).getActualTypeArguments()[0];
    return (Message) type.getMethod("getDefaultInstance").invoke(null);
  }

  private static List<Object> signature(MethodDescriptor<?, ?> method) {
    return List.of(
        method.getFullMethodName(),
        method.getType(),
        ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessageClass(),
        ((PrototypeMarshaller<?>) method.getResponseMarshaller()).getMessageClass());
  }

  @Test
  void eachCallHasTheSignatureOfAMethodOfTheServer() throws Exception {
    List<List<Object>> served =
        Stream.of(
                KVGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                RolesGrpc.getServiceDescriptor(),
                QuotasGrpc.getServiceDescriptor(),
                UpgradeGrpc.getServiceDescriptor(),
                OverviewGrpc.getServiceDescriptor(),
                MirrorGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .map(CallTableTest::signature)
            .toList();
    for (Field row : ROWS) {
      List<Object> sent = signature(EtcdMethods.of(call(row), emptyRequest(row)));
      assertTrue(served.contains(sent), sent::toString);
    }
  }

  @Test
  void writesAreNotIdempotent() throws Exception {
    Set<String> writes = new TreeSet<>();
    for (Field row : ROWS) {
      if (!call(row).isIdempotent(emptyRequest(row))) {
        writes.add(row.getName());
      }
    }
    assertEquals(
        Set.of(
            "PUT",
            "DELETE_RANGE",
            "COMPACT",
            "LEASE_GRANT",
            "LEASE_REVOKE",
            "MEMBER_ADD",
            "MEMBER_PROMOTE",
            "MEMBER_UPDATE",
            "MEMBER_REMOVE",
            "MOVE_LEADER",
            "ROLE_SET_OPERATION"),
        writes);
  }

  @Test
  void transactionsAndAlarmsAreIdempotentOnlyIfTheyRead() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    RequestOp.Builder nested = txn.addFailureBuilder().getRequestTxnBuilder().addSuccessBuilder();
    nested.setRequestRange(RangeRequest.getDefaultInstance());
    assertTrue(Call.TXN.isIdempotent(txn.build()));
    nested.setRequestPut(PutRequest.getDefaultInstance());
    assertFalse(Call.TXN.isIdempotent(txn.build()));
    assertFalse(
        Call.ALARM.isIdempotent(
            AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build()));
  }
}
