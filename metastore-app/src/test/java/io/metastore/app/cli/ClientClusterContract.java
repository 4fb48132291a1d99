package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Keys;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.app.cli.ClientCall.Ended;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.protocol.Call;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The client's commands for leases, locks and the cluster, against any server. */
abstract class ClientClusterContract extends ClientKeysContract {
  @Test
  void leasesAreGrantedRenewedAndRevoked() {
    String id = run("lease grant 1h").ok().strip();
    run("put /leased x --lease " + id).ok();

    assertTrue(run("lease list").ok().contains(id + "\t3600\t"));
    assertTrue(run("lease get --json " + id).ok().endsWith("\"keys\":[{\"key\":\"/leased\"}]}\n"));
    assertEquals("Renewed for 3600 s.\n", run("lease keep-alive --once " + id).ok());
    run("lease revoke " + id).ok();
    assertEquals(Optional.empty(), store.get("/leased"));
    run("lease keep-alive " + id).failed(ExitCodes.NOT_FOUND, "there is no lease");
    run("lease grant 1.5s").failed(ExitCodes.USAGE, "whole seconds");
    run("lease").failed(ExitCodes.USAGE, "say what to do");
  }

  @Test
  void aLostLockStopsItsCommand() throws Exception {
    Path pid = home.resolve("pid");
    FutureTask<Ended> holder =
        call()
            .start(
                "lock job --ttl 5m -- sh -c",
                "echo $$ > \"$0.new\"; mv \"$0.new\" \"$0\"; exec sleep 600",
                pid.toString());
    Await.until("the command runs", () -> Files.exists(pid));
    ProcessHandle command =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    run("lock job --wait 0 -- true").failed(ExitCodes.CONFLICT, "another client holds");

    store.revokeLease(store.range(Range.of(Keys.prefix("job/"))).first().orElseThrow().lease());

    holder.get().failed(ExitCodes.CONFLICT, "is lost");
    command.onExit().get(1, TimeUnit.MINUTES);
    assertEquals(
        42, run("lock job --ttl 5m -- sh -c", "test $ETCD_LOCK_REV -gt 1 && exit 42").exitCode());
    assertEquals(0, store.range(Range.of(Keys.prefix("job/"))).count());
  }

  @Test
  void statusFollowsMembersAndAlarms() throws Exception {
    assertTrue(run("status").ok().startsWith("HEALTHY: 1 of 1 member up"));

    String added =
        run("member add new --learner --peer-urls http://127.0.0.1:" + FreePorts.next()).ok();
    String id = added.replaceFirst("(?s)Added the member (\\w+).*", "$1");
    try {
      assertTrue(added.contains(",new=http://127.0.0.1:"), added);
      assertTrue(run("member list").ok().contains(id + "\t\tlearner\t"));
      run("member promote " + id).failed(ExitCodes.FAILED, "in sync with leader");
      Ended degraded = run("status");
      assertEquals(1, degraded.exitCode(), degraded::toString);
      assertTrue(degraded.out().contains("has not started"), degraded::out);
      run("member remove " + id).failed(ExitCodes.USAGE, "add --yes");
      // Last, because etcd 3.4 lists a learner as a voter after an update.
      String moved = "http://127.0.0.1:" + FreePorts.next();
      run("member update " + id + " --peer-urls " + moved).ok();
      assertTrue(run("member list").ok().contains(moved));
    } finally {
      run("member remove -y " + id).ok();
    }
    run("member promote new").failed(ExitCodes.NOT_FOUND, "there is no member");
    run("member move-leader " + Long.toHexString(store.status().member().id())).ok();

    raiseAlarm(AlarmType.NOSPACE, store.status().member().id());
    try {
      Ended critical = run("status --json");
      assertEquals(2, critical.exitCode(), critical::toString);
      assertTrue(critical.out().contains("alarm disarm"), critical::out);
      assertTrue(run("alarm list").ok().endsWith("\tNOSPACE\n"));
    } finally {
      assertTrue(run("alarm disarm").ok().endsWith("\tNOSPACE\n"));
    }
    run("status").ok();
  }

  @Test
  void keepRemovesTheOtherMembers() {
    String own = store.admin().members().getFirst().name();
    assertEquals("There is no other member.\n", run("member keep " + own + " later").ok());
    String id = Long.toHexString(addLearner());
    try {
      run("member keep -y " + own + " typo").failed(ExitCodes.NOT_FOUND, "no member typo");
      run("member keep -y", "").failed(ExitCodes.NOT_FOUND, "none is removed");
      run("member keep -y --wait=soon " + own).failed(ExitCodes.USAGE, "--wait=soon");
      run("member keep " + own).failed(ExitCodes.USAGE, "add --yes");
      assertTrue(run("member keep --dry-run " + own).ok().contains(id));
      assertEquals(2, store.admin().members().size());
    } finally {
      assertTrue(run("member keep -y " + own).ok().contains(id));
    }
    assertEquals(1, store.admin().members().size());
  }

  @Test
  void keepAlsoRemovesAMemberThatTakesAFreedPlace() {
    String own = store.admin().members().getFirst().name();
    long first = addLearner();
    Runnable replace =
        () -> {
          store.admin().removeMember(first);
          addLearner();
        };

    String output = call().answering("y", replace).run("member keep " + own).ok();

    assertEquals(2, output.lines().filter(line -> line.startsWith("Removed")).count(), output);
    assertEquals(1, store.admin().members().size());
  }

  private long addLearner() {
    return store
        .admin()
        .addLearner(List.of(URI.create("http://127.0.0.1:" + FreePorts.next())))
        .id();
  }

  final void raiseAlarm(AlarmType kind, long id) throws Exception {
    try (RemoteMember member =
        RemoteMember.open(URI.create(endpoint), ConnectOptions.to(endpoint))) {
      member.call(
          Call.ALARM,
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.ACTIVATE)
              .setAlarm(kind)
              .setMemberID(id)
              .build(),
          Duration.ofMinutes(2));
    }
  }

  @Test
  void topNamesTheBusiestFolder() throws Exception {
    ClientCall top = call();
    FutureTask<Ended> ended = new FutureTask<>(() -> top.run("top /top/ --interval 100ms"));
    Thread thread = Thread.ofPlatform().daemon().start(ended);
    Await.until(
        "a screen has the folder",
        () ->
            store.put("/top/a/b/c/d", "x").revision() > 0
                && top.output().contains("\n/top/a/b/\t"));
    Await.until(
        "a screen leaves out a folder",
        () -> fill("/top/", 12) > 0 && top.output().contains(" more folders"));
    thread.interrupt();
    assertTrue(ended.get().out().startsWith("HEALTHY"), top::output);
  }

  @Test
  void usersLogInWithoutAPasswordInTheirArguments() throws Exception {
    String secret = Files.writeString(home.resolve("secret"), "\ufeffgrün\r\n").toString();
    assertEquals(2, call().input(Bytes.of("# of root\ngrün\n")).run("user add root").exitCode());
    call().input(Bytes.of("grün\n")).run("user add root").ok();
    call().input(Bytes.of("old")).run("user add app").ok();
    call().input(Bytes.of("new")).run("user passwd app").ok();
    run("role add reader").ok();
    run("role grant reader read --prefix", "").failed(ExitCodes.USAGE, "add --all");
    run("role grant reader read /a --end", "").failed(ExitCodes.USAGE, "add --all");
    assertTrue(run("role grant reader read --all --prefix", "").ok().contains("for all keys"));
    run("role revoke reader --prefix", "").ok();
    run("role grant reader read /auth/").failed(0, "only for the one key /auth/");
    run("role revoke reader /auth/").ok();
    assertEquals("", run("role grant reader read /auth/ --prefix").err());
    run("user grant app reader").ok();
    call()
        .input(Bytes.of("grün"))
        .run(
            "context set admin --user root --save-password --command-timeout 2m --endpoints "
                + endpoint)
        .ok();
    run("put /auth/a 1 --context admin").ok();
    run("auth enable").failed(0, "`metastore user revoke root root` undoes it");
    try {
      Supplier<ClientCall> app =
          () -> call().with("ETCDCTL_USER", "app").with("ETCDCTL_PASSWORD", "new");
      assertEquals("/auth/a\n", app.get().run("ls /auth").ok());
      app.get().run("put /auth/a 2").failed(ExitCodes.DENIED, "permission denied");
      run("get /auth/a").failed(ExitCodes.DENIED, "log in with --user");
      run("get /auth/a --user app:old").failed(ExitCodes.DENIED, "authentication failed");
      run("get /auth/a --user app").failed(ExitCodes.USAGE, "needs a password");
      assertEquals(
          "app\treader\nroot\troot\n", run("user list --user root --password-file", secret).ok());
      assertEquals("read\tprefix\t/auth/\t\n", run("role --context admin get reader").ok());
      run("status --context admin").ok();
    } finally {
      run("auth disable --context admin").ok();
    }
    run("role revoke reader /auth/ -p").ok();
    assertEquals("", run("role get reader").ok());
    run("user revoke app reader").ok();
    run("role delete reader").ok();
    assertEquals("root\n", run("role list").ok());
    run("user delete app").ok();
    run("user get app").failed(ExitCodes.NOT_FOUND, "user name not found");
    assertEquals("admin\tfalse\t" + endpoint + "\troot\n", run("context list").ok());
    run("context delete admin").ok();
    run("get x --context admin").failed(ExitCodes.USAGE, "there is no context admin");
  }

  @Test
  void flagsAfterTheCommandOfALockAreItsOwn() {
    String script = "test \"$*\" = '--json -- --ttl x -h' && exit 42";
    assertEquals(
        42,
        run("lock own --ttl 5m sh -c", script, "sh", "--json", "--", "--ttl", "x", "-h")
            .exitCode());
  }

  @Test
  void theLargestEntryIsImportedAndRestored() {
    int size = 1_572_864;
    while (call().input(Bytes.of("x".repeat(size))).run("put /largest").exitCode() != 0) {
      size -= 8;
    }
    Bytes file = Bytes.of(run("export /largest -o -").ok());
    store.delete("/largest");

    call().input(file).run("import -").ok();
    long before = store.put("/largest", "").revision() - 1;
    run("restore /largest --rev " + before).ok();

    assertEquals(size, store.get("/largest").orElseThrow().value().size());
  }

  @Test
  void anOverwrittenKeyKeepsItsLeaseUnlessAFlagSaysOtherwise() {
    long lease = store.grantLease(0, Duration.ofHours(1));
    store.put(Put.of("/kept/a", "0").withLease(lease));
    Bytes file = Bytes.of("/kept/a: 3\n/kept/new: 3\n");

    run("put /kept/a 1").failed(0, "Kept the lease of 1 key");
    run("put /kept/a 2 --if-rev " + store.get("/kept/a").orElseThrow().modRevision()).ok();
    call().input(file).run("import -").failed(0, "Kept the lease of 1 key");
    assertEquals("3", run("get /kept/a").ok());
    assertEquals(List.of(Bytes.of("/kept/a")), store.leaseStatus(lease).orElseThrow().keys());

    run("put /kept/a 4 --no-lease").ok();
    assertEquals(List.of(), store.leaseStatus(lease).orElseThrow().keys());
    store.put(Put.of("/kept/a", "0").withLease(lease));
    call().input(file).run("import - --no-lease").ok();
    assertEquals(List.of(), store.leaseStatus(lease).orElseThrow().keys());
    store.revokeLease(lease);
  }

  @Test
  void theFlagsForANewMemberAreQuoted() {
    String added =
        run("member add a`b` --learner --peer-urls http://127.0.0.1:" + FreePorts.next()).ok();
    run("member remove --yes " + added.replaceFirst("(?s)Added the member (\\w+).*", "$1")).ok();
    assertTrue(added.contains(" --name='a`b`' "), added);
    assertTrue(added.matches("(?s).* --initial-cluster='[^']*,a`b`=[^']*'\n.*"), added);
  }
}
