package io.metastore.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.host.CheckReturnValue;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The builders, without a store. */
final class SetupTest {
  private static final URI OWN = URI.create("https://127.0.0.1:1");
  private static final URI OTHER = URI.create("https://127.0.0.1:2");
  private static final InetSocketAddress LISTEN =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 3);
  private static final URI TARGET = Path.of("backups").toUri();
  private static final Duration TIME = Duration.ofSeconds(9);
  private static final Path CRT = Path.of("crt");
  private static final Path KEY = Path.of("key");
  private static final Path CA = Path.of("ca");
  private static final TlsSource FILES = TlsSource.ofPem(CRT, KEY, CA);
  private static final EmbeddedSetup PLAIN = Metastore.inMemory();
  private static final RemoteSetup REMOTE = Metastore.remote(OWN.toString());

  private static final List<UnaryOperator<EmbeddedSetup>> CALLS =
      List.of(
          setup -> setup.asMember("a", OWN, "token"),
          setup -> setup.joining(OTHER),
          setup -> setup.withPeerListen(LISTEN),
          setup -> setup.withPeerTransport("grpc"),
          setup -> setup.withElections(Duration.ofSeconds(1), TIME),
          setup -> setup.withTls(FILES),
          setup -> setup.servingClients(LISTEN),
          setup -> setup.withDirectory(Path.of("data")),
          setup -> setup.withStorage("other", Map.of("a", "b")),
          setup -> setup.withRequestTimeout(TIME),
          setup -> setup.withMemory(16 << 20),
          setup -> setup.withKeyLimit(5),
          setup -> setup.withRequestLimit(5000),
          setup -> setup.withTxnLimit(5),
          setup -> setup.keepingRevisions(6),
          setup -> setup.withQuota(7),
          setup -> setup.withQuotaAutoDisarm(true),
          setup -> setup.backingUpTo(TARGET),
          setup -> setup.finalizingUpgradesAfter(TIME));

  private static EmbeddedSetup after(List<UnaryOperator<EmbeddedSetup>> calls) {
    EmbeddedSetup setup = PLAIN;
    for (var call : calls) {
      setup = call.apply(setup);
    }
    return setup;
  }

  /** Returns what each public method of the options returns. */
  private static Map<String, Object> values(EmbeddedSetup setup)
      throws ReflectiveOperationException {
    Map<String, Object> values = new TreeMap<>();
    for (Method method : OpenOptions.class.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers())) {
        values.put(method.getName(), method.invoke(setup.options()));
      }
    }
    return values;
  }

  @Test
  void eachCallChangesOnlyItsCopy() throws ReflectiveOperationException {
    Map<String, Object> before = values(PLAIN);
    Map<String, Object> changed = values(after(CALLS));
    assertEquals(before, values(PLAIN));
    changed.entrySet().removeIf(value -> !value.getValue().equals(before.get(value.getKey())));
    // No call of this list can set the cluster, which excludes a named member.
    assertEquals(Set.of("cluster"), changed.keySet());
  }

  @Test
  void orderOfTheCallsDoesNotMatter() throws ReflectiveOperationException {
    for (EmbeddedSetup setup : List.of(after(CALLS), after(CALLS.reversed()))) {
      assertEquals(values(after(CALLS)), values(setup));
      assertEquals(LISTEN, setup.options().peerListen());
      assertEquals(List.of(BackupPlan.archive(TARGET)), setup.options().backups());
      assertEquals(Optional.of(TIME), setup.options().finalizeAfter());
    }
    for (EmbeddedSetup setup :
        List.of(
            PLAIN.withPeerListen(LISTEN).inCluster("t", "127.0.0.1:1"),
            PLAIN.inCluster("t", "127.0.0.1:1").withPeerListen(LISTEN))) {
      assertEquals(Optional.of(LISTEN), setup.options().cluster().flatMap(AutoCluster::peerListen));
    }
  }

  @Test
  void historyIsLimitedByDefault() {
    EmbeddedSetup plain = Metastore.embedded(Path.of("data"));
    assertEquals(Duration.ofHours(1), plain.options().history());
    assertEquals(Duration.ZERO, plain.keepingAllHistory().options().history());
    assertEquals(0, plain.keepingAllHistory().options().revisions());
  }

  @Test
  void contradictionsAreRefused() {
    EmbeddedSetup instance = PLAIN.inCluster("t", "127.0.0.1:1");
    BackupPlan snapshots = BackupPlan.snapshots(TARGET);
    EmbeddedSetup saving = PLAIN.backingUpTo(TARGET).backingUp(snapshots);
    Stream.<Executable>of(
            () -> instance.asMember("a", OWN, "t"),
            () -> instance.joining(OTHER),
            () -> PLAIN.asReplicaOf(OTHER).open(),
            () -> PLAIN.withPeerListen(LISTEN).open(),
            () -> PLAIN.withTls(TlsSource.trustingPem(CA)),
            () -> PLAIN.withTls(TlsSource.ofPem(CRT, KEY)),
            () -> PLAIN.finalizingUpgradesAfter(Duration.ZERO),
            () -> PLAIN.backingUp(BackupPlan.archive(TARGET).restoringLostCluster()).open(),
            () -> saving.backingUpTo(TARGET),
            () -> saving.backingUp(snapshots),
            () -> REMOTE.withCredentials(() -> new ConnectOptions.User("a", "b")).asUser("a", "b"))
        .forEach(call -> assertThrows(IllegalArgumentException.class, call));
  }

  @Test
  void mistypedUrlOfATargetIsNoDirectory() {
    assertEquals(TARGET, BackupPlan.parseTarget(" file:backups "));
    for (String text :
        List.of(" ", "s3:b", "s3:/b", "s3//b", "s3://a b", "\"s3://b\"", "~/b", "s3://k:a/b@c")) {
      assertThrows(IllegalArgumentException.class, () -> BackupPlan.parseTarget(text), text);
    }
  }

  @Test
  void methodsThatReturnAChangedCopyAreMarkedForTools() {
    for (Class<?> type :
        List.of(
            EmbeddedSetup.class,
            RemoteSetup.class,
            ConnectOptions.class,
            AutoCluster.class,
            BackupPlan.class,
            Put.class,
            Delete.class,
            Range.class,
            Txn.class,
            WatchOptions.class,
            Metastore.class,
            Lock.class,
            Election.class,
            FairSemaphore.class,
            FairReadWriteLock.class,
            Barrier.class,
            InstanceRegistry.class)) {
      for (Method method : type.getMethods()) {
        if (method.getReturnType() == type && !Modifier.isStatic(method.getModifiers())) {
          assertTrue(
              type.isAnnotationPresent(CheckReturnValue.class)
                  || method.isAnnotationPresent(CheckReturnValue.class),
              method::toString);
        }
      }
    }
  }

  @Test
  void endpointWithoutASchemeIsRefusedWithTheRightForm() {
    Exception refused =
        assertThrows(
            IllegalArgumentException.class, () -> Metastore.remote("127.0.0.1:2379").options());
    assertEquals(
        "127.0.0.1:2379 is not of the form http://host:port or https://host:port",
        refused.getMessage());
  }
}
