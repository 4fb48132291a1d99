package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What gRPC's client for Python sees of large requests that are refused while they arrive. */
final class PythonRefusalsIT {
  /** Sends more large puts at once than the pool {@code requests} takes, and prints the errors. */
  private static final String CROWD =
      """
      import grpc, os, sys

      # A PutRequest with the key "k" and a value of 1 MiB that does not compress.
      put = b"\\x0a\\x01k\\x12\\x80\\x80\\x40" + os.urandom(1 << 20)
      own = [("grpc.use_local_subchannel_pool", 1)]
      channels = [grpc.insecure_channel(sys.argv[1], own) for _ in range(8)]
      errors, refused = set(), 0
      for _ in range(20):
          calls = [
              channels[i % 8].unary_unary("/etcdserverpb.KV/Put").future(put, timeout=300)
              for i in range(120)
          ]
          failed = [call.details() for call in calls if call.code() != grpc.StatusCode.OK]
          errors.update(failed)
          refused += len(failed)
          if refused >= 200:
              break
      print(*sorted(errors), sep="\\n")
      """;

  @Test
  void eachRefusalKeepsItsReason(@TempDir Path folder) throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, "--memory-limit=512MiB")) {
      assertEquals(
          "etcdserver: too many requests\n",
          Python.run(folder, "grpc", "grpcio", CROWD, server.endpoint()));
    }
  }
}
