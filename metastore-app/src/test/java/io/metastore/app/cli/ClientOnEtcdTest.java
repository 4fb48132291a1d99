package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.tools.ExitCodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class ClientOnEtcdTest extends ClientClusterContract {
  @Override
  String start(Path folder) throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    Etcd etcd = Etcd.start(folder);
    closers.add(etcd::close);
    return etcd.endpoint();
  }

  @Test
  void quotasAreRefusedWithTheReason() {
    for (String command : List.of("list", "set /a/ --keys 1", "remove /a/")) {
      run("quota " + command).failed(ExitCodes.FAILED, "this server has no quotas by prefix");
    }
  }

  @Test
  void aHistoryHasNoOriginsAndATimeIsRefused() {
    store.put("/timeless", "");
    assertFalse(call().onTerminal().run("history /timeless").ok().contains("TIME"));
    run("get /timeless --at now").failed(ExitCodes.FAILED, "this server has no times");
    run("history /timeless --by ann").failed(ExitCodes.FAILED, "this server has no times");
  }
}
