package example.grpc;

import example.probe.Probe;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Program that uses a store while its own gRPC server runs, and then calls that server. */
public final class GrpcProgram {
  private GrpcProgram() {}

  public static void main(String[] arguments) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().getFirst()).usePlaintext().build();
    try {
      Probe.main(arguments);
      HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
      System.out.println("host works");
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
