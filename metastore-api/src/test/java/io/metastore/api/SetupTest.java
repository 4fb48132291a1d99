package io.metastore.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.CheckReturnValue;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private static final TlsSource ENCRYPTED = TlsSource.ofPem(CRT, KEY, new char[] {'x'}, CA);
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

  /** Requires two values for each component of a record, and of the records declared in it. */
  private static void assertAllVary(List<?> records) throws ReflectiveOperationException {
    Class<?> type = records.getFirst().getClass();
    for (RecordComponent component : type.getRecordComponents()) {
      Set<Object> values = new HashSet<>();
      for (Object each : records) {
        values.add(component.getAccessor().invoke(each));
      }
      assertTrue(values.size() > 1, "no call sets " + component.getAccessor());
      List<?> inner =
          values.stream()
              .<Object>flatMap(
                  value -> value instanceof Optional<?> some ? some.stream() : Stream.of(value))
              .filter(value -> value.getClass().isNestmateOf(type))
              .toList();
      if (!inner.isEmpty()) {
        assertAllVary(inner);
      }
    }
  }

  @Test
  void everyOptionOfTheRecordsIsReachable() throws ReflectiveOperationException {
    assertAllVary(List.of(PLAIN.withTls(ENCRYPTED).options(), after(CALLS).options()));
    assertAllVary(
        List.of(
            REMOTE.withTls(ENCRYPTED).followingMembers().withRequestTimeout(TIME).options(),
            REMOTE.withTls(FILES).asUser("a", "b").options(),
            Metastore.remote(OTHER.toString())
                .withTls(TlsSource.ofPem(KEY, CRT))
                .asUser("c", "d")
                .options()));
  }

  @Test
  void orderOfTheCallsDoesNotMatter() {
    for (EmbeddedSetup setup : List.of(after(CALLS), after(CALLS.reversed()))) {
      assertEquals(after(CALLS).options(), setup.options());
      assertEquals(LISTEN, setup.options().member().peerListen());
      assertEquals(List.of(BackupPlan.archive(TARGET)), setup.backups());
      assertEquals(Optional.of(TIME), setup.finalizeUpgradesAfter());
    }
    for (EmbeddedSetup setup :
        List.of(
            PLAIN.withPeerListen(LISTEN).inCluster("t", "127.0.0.1:1"),
            PLAIN.inCluster("t", "127.0.0.1:1").withPeerListen(LISTEN))) {
      assertEquals(Optional.of(LISTEN), setup.cluster().flatMap(AutoCluster::peerListen));
    }
  }

  @Test
  void onlyTheBuilderLimitsTheHistoryByDefault() {
    Path data = Path.of("data");
    OpenOptions record = EmbeddedSetup.of(OpenOptions.at(data)).options();
    assertEquals(OpenOptions.Maintenance.none(), record.maintenance());
    assertEquals(record.keepingHistory(Duration.ofHours(1)), Metastore.embedded(data).options());
    assertEquals(record, Metastore.embedded(data).keepingAllHistory().options());
  }

  @Test
  void sourceNamesEachCombinationOfAClientsFiles() {
    ConnectOptions plain = REMOTE.options();
    RemoteSetup both = REMOTE.withTls(FILES);
    assertEquals(plain.trusting(CA).identifiedBy(CRT, KEY), both.options());
    assertEquals(plain.trusting(CA), both.withTls(TlsSource.trustingPem(CA)).options());
    assertEquals(plain.identifiedBy(CRT, KEY), both.withTls(TlsSource.ofPem(CRT, KEY)).options());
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
  void anotherProviderRefusesWhatTheRecordLacks() {
    EmbeddedProvider provider =
        options -> {
          throw new AssertionError("an option was ignored");
        };
    for (EmbeddedSetup setup :
        List.of(
            PLAIN.backingUpTo(TARGET),
            PLAIN.finalizingUpgradesAfter(TIME),
            PLAIN.inCluster("t", "127.0.0.1:1"))) {
      assertEquals(
          ErrorCode.NOT_CAPABLE,
          assertThrows(RefusedException.class, () -> provider.openWith(setup)).code());
    }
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
            OpenOptions.class,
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
}
