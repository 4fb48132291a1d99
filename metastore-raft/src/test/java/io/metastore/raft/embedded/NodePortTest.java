package io.metastore.raft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.protocol.Call;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.network.FreePorts;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the embedded port with the table of calls, which the compiler cannot do. */
final class NodePortTest {
  @Test
  void everyCallIsAnsweredExceptThoseOfRemoteClients(@TempDir Path folder) throws Exception {
    NodeOptions options =
        Nodes.options(
            folder, new HookedProvider("memory", commit -> {}, () -> {}), FreePorts.next());
    EmbeddedNode.Start start =
        step ->
            new EmbeddedNode.Run(Node.start(options), NodeMonitor.NONE, NodeProvider.NO_FRONT_END);
    Set<String> missing = new TreeSet<>();
    try (EmbeddedNode embedded = EmbeddedNode.start(options, Duration.ZERO, start)) {
      Nodes.get(embedded.node().ready());
      NodePort port = new NodePort(embedded);
      for (Field row : Call.class.getFields()) {
        if (lacks(port, row)) {
          missing.add(row.getName());
        }
      }
    }
    assertEquals(Set.of("AUTHENTICATE", "MOVE_LEADER", "ROLE_SET_OPERATION"), missing);
  }

  @SuppressWarnings("unchecked") // the request has the declared type
  private static boolean lacks(NodePort port, Field row) throws Exception {
    var type = (Class<?>) ((ParameterizedType) row.getGenericType()).getActualTypeArguments()[0];
    Message empty = (Message) type.getMethod("getDefaultInstance").invoke(null);
    return port.call((Call<Message, Message>) row.get(null), empty, Duration.ofMinutes(1))
        .handle(
            (response, failure) ->
                failure instanceof MetastoreException refused
                    && refused.code() == ErrorCode.NOT_CAPABLE)
        .get();
  }
}
