package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class CallNeedsTest {
  @Test
  void tableHasEveryCall() {
    Set<MethodDescriptor<?, ?>> every = new HashSet<>();
    for (ServiceDescriptor service :
        Set.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor())) {
      every.addAll(service.getMethods());
    }
    assertEquals(
        every, CallNeeds.all().stream().map(CallNeeds.Row::method).collect(Collectors.toSet()));
  }

  @Test
  @DisplayName("66, 73: what each call needs of its caller")
  @Tag("long")
  void callsNeedWhatTheyNeed(@TempDir Path folder) throws Exception {
    try (OurNode node = OurNode.start(folder, "memory");
        CallNeedsClient client = new CallNeedsClient(node.port())) {
      Stream<Executable> checks =
          CallNeeds.all().stream()
              .map(
                  row ->
                      () ->
                          assertEquals(
                              client.expected(row.need()),
                              client.refusals(row),
                              row.method().getFullMethodName() + " " + row.request()));
      assertAll(checks);
    }
  }
}
