package io.metastore.app.cli;

import io.metastore.api.Bytes;
import io.metastore.api.ConnectOptions;
import io.metastore.app.differential.OurNode;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Server with authentication. Every user's password is {@code pw}. */
final class SecuredServer implements AutoCloseable {
  private final Path folder;
  private final OurNode node;

  /** Starts a server, which may have the data of an earlier one. */
  SecuredServer(Path folder) throws Exception {
    this.folder = folder;
    node = OurNode.start(folder, "memory");
    if (as("root").run("auth status").ok().contains("off")) {
      as("root").input(Bytes.of("pw")).run("user add root").ok();
      root("auth enable");
    }
  }

  String url() {
    return "http://127.0.0.1:" + node.port();
  }

  ClientCall as(String user) {
    return new ClientCall(url(), folder).with("ETCDCTL_USER", user + ":pw");
  }

  /** Runs a command that must succeed, and returns its output. */
  String root(String line, String... more) {
    return as("root").run(line, more).ok();
  }

  /** Adds a user and a role of the same name, which the user does not have yet. */
  void addUserAndRole(String name) {
    as("root").input(Bytes.of("pw")).run("user add " + name).ok();
    root("role add " + name);
  }

  /** Adds a user with a role of the same name. */
  void addTeam(String name) {
    addUserAndRole(name);
    root("user grant " + name + " " + name);
  }

  /** Raises the alarm NOSPACE. */
  void raiseAlarm() throws IOException {
    ConnectOptions root = ConnectOptions.to(url()).asUser("root", "pw");
    try (RemoteMember member = RemoteMember.open(URI.create(url()), root)) {
      member.logIn();
      member.call(
          Call.ALARM,
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.ACTIVATE)
              .setAlarm(AlarmType.NOSPACE)
              .setMemberID(1)
              .build(),
          Duration.ofMinutes(1));
    }
  }

  @Override
  public void close() {
    node.close();
  }
}
