package recipes;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.lock.FencedLock;
import java.util.ArrayList;
import java.util.List;

/** Member of Hazelcast's CP subsystem, which writes nothing to disk. It uses only loopback. */
record HazelcastMember(CPSubsystem cp) implements Member {
  static List<Member> start(int port) {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Config config = new Config();
      config.setProperty("hazelcast.phone.home.enabled", "false");
      config.setProperty("hazelcast.socket.bind.any", "false");
      config.setProperty("hazelcast.logging.type", "none");
      config.getCPSubsystemConfig().setCPMemberCount(3);
      config.getNetworkConfig().setPort(port + i).setPortAutoIncrement(false);
      config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
      JoinConfig join = config.getNetworkConfig().getJoin();
      join.getMulticastConfig().setEnabled(false);
      join.getAutoDetectionConfig().setEnabled(false);
      join.getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + port);
      members.add(new HazelcastMember(Hazelcast.newHazelcastInstance(config).getCPSubsystem()));
    }
    return members;
  }

  @Override
  public Call put(String key, byte[] value) {
    IAtomicReference<byte[]> reference = cp.getAtomicReference(key);
    return () -> reference.set(value);
  }

  @Override
  public Call lock(String name, Runnable action) {
    FencedLock lock = cp.getLock(name);
    return () -> {
      lock.lock();
      try {
        action.run();
      } finally {
        lock.unlock();
      }
    };
  }

  @Override
  public Call increment(String name) {
    return cp.getAtomicLong(name)::incrementAndGet;
  }

  @Override
  public long count(String name) {
    return cp.getAtomicLong(name).get();
  }
}
