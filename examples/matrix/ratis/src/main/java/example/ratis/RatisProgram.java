package example.ratis;

import example.probe.Probe;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** Program that uses a store while its own Ratis server becomes the leader of a group of one. */
public final class RatisProgram {
  private RatisProgram() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File("ratis")));
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    RaftPeer peer = RaftPeer.newBuilder().setId("host").build();
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), peer);
    try (RaftServer server =
        RaftServer.newBuilder()
            .setServerId(peer.getId())
            .setGroup(group)
            .setProperties(properties)
            .setStateMachine(new BaseStateMachine())
            .build()) {
      server.start();
      Probe.main(arguments);
      while (!server.getDivision(group.getGroupId()).getInfo().isLeaderReady()) {
        Thread.sleep(10);
      }
      System.out.println("host works");
    }
  }
}
