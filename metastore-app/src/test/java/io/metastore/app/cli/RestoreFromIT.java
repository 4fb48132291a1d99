package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.app.Command;
import io.metastore.app.cli.ClientCall.Ended;
import io.metastore.app.cluster.SmallDisk;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.QuotasGrpc;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.protocol.history.BatchedWrites;
import io.metastore.protocol.history.BatchedWrites.Write;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code metastore restore --from}, against servers in this JVM that write real backups. */
@Tag("operations")
final class RestoreFromIT {
  private final Path temp;
  private final Path archive;
  private final Path scratch;
  private final List<Member> members = new ArrayList<>();

  RestoreFromIT(@TempDir Path temp) throws IOException {
    this.temp = temp;
    archive = Files.createDirectory(temp.resolve("archive"));
    scratch = Files.createDirectory(temp.resolve("scratch"));
  }

  @AfterEach
  void noCopyIsLeft() {
    members.forEach(Member::stop);
    assertEquals(List.of(), List.of(Objects.requireNonNull(scratch.toFile().list())));
  }

  /** Cluster of one member. */
  private final class Member {
    final OurNode node;
    final Metastore store;

    Member(String name, String engine, Map<String, String> settings) throws Exception {
      node = OurNode.startReady(temp.resolve(name), engine, settings);
      store =
          Metastore.remote("http://" + node.endpoint())
              .connect()
              .withTimeout(Duration.ofMinutes(2));
      members.add(this);
    }

    ClientCall call() {
      return new ClientCall(node.endpoint(), temp).with("TMPDIR", scratch.toString());
    }

    Ended restore(String flags, Object from) {
      return call().run("restore " + flags, "--from=" + from);
    }

    Path save(String format) {
      Path file = temp.resolve(format + ".snapshot");
      call().run("snapshot save --format=" + format, file.toString()).ok();
      return file;
    }

    Map<Bytes, Bytes> values(String prefix) {
      return store.stream(Range.of(Keys.prefix(prefix)))
          .collect(Collectors.toMap(KeyValue::key, KeyValue::value));
    }

    Instant timeOf(long revision) {
      return Objects.requireNonNull(store.origins(Keys.all(), List.of(revision)).get(revision))
          .time();
    }

    long fill(String prefix, int keys) {
      BatchedWrites writes = new BatchedWrites(store, done -> {});
      for (int i = 0; i < keys; i++) {
        writes.add(Write.put(Bytes.of(prefix + (1000 + i)), Bytes.of("v" + i)));
      }
      return writes.finish().revision();
    }

    /** Deletes a prefix, and discards the history. Returns the revision. */
    long lose(String prefix) {
      long revision = store.delete(Delete.of(Keys.prefix(prefix))).revision();
      store.compact(revision);
      return revision;
    }

    void limitKeys(String prefix, long keys) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(node.address()).usePlaintext().build();
      try {
        var quota = QuotaSetRequest.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix));
        var _ = QuotasGrpc.newBlockingStub(channel).set(quota.setKeysMax(keys).build());
      } finally {
        channel.shutdownNow();
      }
    }

    void awaitArchived(long revision) {
      Await.until(
          "the archive has revision " + revision,
          () ->
              call()
                  .run("snapshot verify", archive.toString())
                  .out()
                  .contains(" to revision " + revision + " at"));
    }

    void stop() {
      store.close();
      node.close();
    }
  }

  private Member archiving(String engine) throws Exception {
    Member member = new Member("archiving", engine, archiveSettings());
    member.awaitArchived(1);
    return member;
  }

  private Map<String, String> archiveSettings() {
    return Map.of("archive-dir", archive.toString(), "archive-interval", "1s");
  }

  private static Bytes random(Random random, int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    return Bytes.copyOf(bytes);
  }

  /** The restores are writes too, so the archive grows while it is read. */
  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void aPrefixBecomesWhatItWasAndNoOtherKeyChanges(String engine) throws Exception {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    Member member = archiving(engine);
    TreeMap<Long, Map<Bytes, Bytes>> past = new TreeMap<>();
    Map<Long, Instant> times = new HashMap<>();
    for (int i = 0; i < 60; i++) {
      String key = List.of("/a/", "/a/", "/a", "/a0").get(random.nextInt(4)) + random.nextInt(5);
      Bytes value =
          switch (random.nextInt(4)) {
            case 0 -> random(random, 300_000);
            case 1 -> Bytes.of(("easy to compress " + i).repeat(20_000));
            default -> random(random, 10);
          };
      long revision =
          random.nextInt(4) == 0 && member.store.get(key).isPresent()
              ? member.store.delete(Delete.of(key)).revision()
              : member.store.put(Put.of(Bytes.of(key), value)).revision();
      past.put(revision, member.values("/a/"));
      times.put(revision, member.timeOf(revision));
      if (random.nextInt(10) == 0 || i == 59) {
        member.store.compact(revision);
      }
    }
    member.awaitArchived(member.store.put("/last", "").revision());
    List<KeyValue> others = outside(member);
    for (int i = 0; i < 4; i++) {
      long revision = random.nextLong(past.firstKey(), past.lastKey());
      Object point = i % 2 == 0 ? revision : times.get(revision);
      Ended ended = member.restore("-y -p /a/ --at " + point, archive);
      ended.failed(0, "from revision " + revision + ", made at " + times.get(revision));
      assertEquals(past.get(revision), member.values("/a/"), "at " + point);
      assertEquals(others, outside(member));
    }
  }

  private static List<KeyValue> outside(Member member) {
    return member.store.stream(Range.of(Keys.all()))
        .filter(entry -> !entry.keyText().startsWith("/a/"))
        .toList();
  }

  @Test
  void aPointOutsideTheArchiveIsRefused() throws Exception {
    Member member = archiving("memory");
    long good = member.fill("/a/", 2);
    Instant then = member.timeOf(good);
    member.awaitArchived(member.lose("/a/"));

    for (Object point : List.of(good, then)) {
      member.call().run("restore -y -p /a/ --at " + point).failed(ExitCodes.NOT_FOUND, "--from");
    }
    member.call().run("restore /a/1000").failed(ExitCodes.USAGE, "--rev, --at or --from");
    for (Object point : List.of(good + 2, Long.MAX_VALUE, "2020-01-01", "2999-01-01")) {
      member
          .restore("-y -p /a/ --at " + point, archive)
          .failed(ExitCodes.NOT_FOUND, "does not have that point: revision 1 at");
    }
    member.restore("-y -p /a/", archive).failed(ExitCodes.USAGE, "add --at or --rev");
    member.restore("-y -p /a/ --rev 2", scratch).failed(ExitCodes.USAGE, "is not an archive");
    assertEquals(Map.of(), member.values("/a/"));
  }

  @Test
  void theArchiveOfAnotherClusterIsOnlyReadAndHasItsOwnRevisions() throws Exception {
    Member other = archiving("rocksdb");
    other.fill("/before/", 1000);
    long good = other.store.put("/a/1", "theirs").revision();
    other.awaitArchived(other.lose("/a/"));
    members.removeFirst().stop();
    Map<Path, String> files = files(archive);
    Member own = new Member("own", "memory", Map.of());
    long base = own.store.put("/a/1", "ours").revision();
    assertTrue(base < good);

    own.restore("-p /a/ --rev " + good, archive).failed(ExitCodes.USAGE, "of another cluster in");
    String said = own.restore("-y -p /a/ --rev " + good, archive).ok();
    assertEquals("theirs", own.store.get("/a/1").orElseThrow().valueText());
    assertTrue(said.contains("--rev " + base + " without --from undoes it"), said);
    assertEquals(files, files(archive));
  }

  private static Map<Path, String> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.collect(
          Collectors.toMap(
              file -> file, file -> file.toFile().length() + " " + file.toFile().lastModified()));
    }
  }

  @Test
  void aSideBranchDoesNotGetTheKeysOfTheMainLineUnasked() throws Exception {
    Member main = archiving("memory");
    // No cluster begins empty beside an archive, so this one gets the archive at its second start.
    Map<String, String> settings = new HashMap<>();
    settings.put("listen-peer-urls", "http://127.0.0.1:" + FreePorts.next());
    settings.put("initial-cluster-token", "side");
    var _ = new Member("side", "memory", settings);
    members.removeLast().stop();
    settings.putAll(archiveSettings());
    main.awaitArchived(main.store.put("/a/1", "main").revision());
    Member side = new Member("side", "memory", settings);
    side.awaitArchived(1);
    side.store.put("/a/1", "side");
    side.store.put("/a/1", "side");
    side.awaitArchived(side.lose("/a/"));
    main.store.put("/a/1", "main");
    main.store.put("/a/1", "main");
    main.store.put("/a/1", "main");
    main.awaitArchived(main.store.put("/a/1", "main").revision());

    side.restore("-y -p /a/ --rev 6", archive).failed(ExitCodes.DATA, "lacks that point  # has");

    Ended refused = side.restore("-y -p /a/ --rev 3", archive);
    refused.failed(ExitCodes.DATA, "run the command again with its series");
    assertFalse(refused.err().contains("snapshot restore"), refused::err);
    String line =
        refused
            .err()
            .lines()
            .filter(one -> one.contains("this cluster's id"))
            .findAny()
            .orElseThrow();
    side.restore("-y -p /a/ --rev 3", line.replaceAll(".*--from '?|'? +#.*", "")).ok();
    assertEquals("side", side.store.get("/a/1").orElseThrow().valueText());
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory metastore", "rocksdb metastore", "memory etcd"})
  void aSnapshotGivesItsEndOrAPointOfItsHistory(String kind) throws Exception {
    Member member = new Member("own", kind.split(" ", -1)[0], Map.of());
    long compacted = member.store.put("/a/1", "gone").revision();
    Instant tooEarly = member.timeOf(compacted);
    long first = member.store.put("/a/1", "first").revision();
    Instant then = member.timeOf(first);
    member.store.compact(first);
    Bytes large = random(new Random(1), 1_400_000);
    long last = member.store.put(Put.of(Bytes.of("/a/1"), large)).revision();
    Path file = member.save(kind.split(" ", -1)[1]);
    Instant tooLate = member.timeOf(member.lose("/a/"));

    for (Object point : List.of(compacted, tooEarly, last + 1, tooLate)) {
      member.restore("/a/1 --at " + point, file).failed(ExitCodes.NOT_FOUND, "not have that point");
    }
    Ended timed = member.restore("/a/1 --dry-run --at " + then, file);
    timed.failed(0, "to revision " + first + " of " + file);
    assertEquals(Map.of(), member.values("/a/"));
    member.restore("/a/1 --rev " + first, file).ok();
    assertEquals("first", member.store.get("/a/1").orElseThrow().valueText());

    byte[] whole = Files.readAllBytes(file);
    ClientCall piped = member.call().input(Bytes.copyOf(whole));
    piped.run("restore -y -p /a/ --from -").failed(0, "from revision " + last);
    assertEquals(large, member.store.get("/a/1").orElseThrow().value());
    whole[whole.length / 2]++;
    member.restore("-y -p /a/", Files.write(file, whole)).failed(ExitCodes.DATA, "damaged");
  }

  @Test
  void aConflictStopsTheRestoreAndASecondRunFinishesIt() throws Exception {
    Member member = new Member("own", "memory", Map.of());
    long good = member.fill("/a/", 300);
    Instant then = member.timeOf(good);
    Map<Bytes, Bytes> values = member.values("/a/");
    Path file = member.save("metastore");
    member.lose("/a/");

    Runnable meanwhile =
        () -> {
          assertTheCopyIsPrivate();
          member.store.put("/a/1200", "theirs");
        };
    Ended stopped =
        member
            .call()
            .answering("y", meanwhile)
            .run("restore -p /a/ --at " + then, "--from=" + file);
    stopped.failed(ExitCodes.CONFLICT, "/a/1200 has changed since the preview; 128 of 300");
    stopped.failed(ExitCodes.CONFLICT, "again, with --rev " + good);
    assertEquals("theirs", member.store.get("/a/1200").orElseThrow().valueText());
    assertTrue(member.restore("-y -p /a/", file).ok().contains("(171 created, 1 updated, 0"));
    assertEquals(values, member.values("/a/"));
    assertEquals("There is nothing to restore.\n", member.restore("-p /a/", file).ok());
  }

  @Test
  void aQuotaStopsTheRestoreAndASecondRunFinishesIt() throws Exception {
    Member member = new Member("own", "memory", Map.of());
    member.fill("/a/", 300);
    Map<Bytes, Bytes> values = member.values("/a/");
    Path file = member.save("metastore");
    long base = member.lose("/a/");
    member.limitKeys("/a/", 200);

    Ended stopped = member.restore("-y -p /a/", file);
    stopped.failed(ExitCodes.FAILED, "quota exceeded");
    stopped.failed(ExitCodes.FAILED, "128 of 300 keys are written. --rev " + base + " without");
    member.limitKeys("/a/", 300);
    assertTrue(member.restore("-y -p /a/", file).ok().contains("Restored 172 keys"));
    assertEquals(values, member.values("/a/"));
  }

  private void assertTheCopyIsPrivate() {
    Path copy = scratch.resolve(Objects.requireNonNull(scratch.toFile().list())[0]);
    assertEquals(
        PosixFilePermissions.fromString("rwx------"),
        assertDoesNotThrow(() -> Files.getPosixFilePermissions(copy)));
  }

  @Test
  void keysOfEndedLeasesComeBackOnlyOnRequest() throws Exception {
    Member member = new Member("own", "memory", Map.of());
    Path file;
    try (Lease lease = member.store.lease(Duration.ofHours(1))) {
      member.store.put(Put.of("/a/holder", "me").withLease(lease.id()));
      file = member.save("metastore");
    }
    member.restore("-y -p /a/", file).failed(0, "Skipping 1 key with a lease");
    assertEquals(Map.of(), member.values("/a/"));
    member.restore("-y -p /a/ --leased", file).failed(0, "stay for good");
    assertEquals(0, member.store.get("/a/holder").orElseThrow().lease());
  }

  @Test
  void aUserNeedsRightsOnlyForThePrefix() throws Exception {
    Member member = new Member("own", "memory", Map.of());
    member.fill("/team/a/", 1);
    member.fill("/team/b/", 1);
    Path file = member.save("metastore");
    member.lose("/team/");
    for (String line :
        List.of(
            "user add root",
            "user add ann",
            "role add a",
            "role grant a readwrite /team/a/ --prefix",
            "role grant a read /team/b/ --prefix",
            "user grant ann a",
            "auth enable")) {
      member.call().input(Bytes.of("secret\n")).run(line).ok();
    }
    String ann = "-y --user ann:secret -p ";
    Ended unread = member.restore(ann + "/team/", file);
    unread.failed(ExitCodes.DENIED, "permission denied");
    assertFalse(unread.err().contains("Reading"), unread::err);
    member.restore(ann + "/team/b/", file).failed(ExitCodes.DENIED, "nothing was written");
    assertTrue(member.restore(ann + "/team/a/", file).ok().contains("Restored 1 key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void theCopyDoesNotFillItsDisk(String engine) throws Exception {
    Optional<SmallDisk> mounted = SmallDisk.mount(temp.resolve("small"), 16);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    try (SmallDisk disk = mounted.orElseThrow()) {
      Member member = new Member("own", engine, Map.of());
      Random random = new Random(1);
      for (int i = 0; i < 20; i++) {
        member.store.put(Put.of(Bytes.of("/a/" + i), random(random, 1 << 20)));
      }
      List<String> words = new ArrayList<>(disk.wrapper());
      String from = "--from=" + member.save("metastore");
      String endpoint = "--endpoints=" + member.node.endpoint();
      words.addAll(List.of(Command.metastore("restore", "/a/1", from, endpoint)));
      Map<String, String> variables = Map.of("TMPDIR", temp.resolve("small").toString());
      Command ended = Command.run(temp, variables, words.toArray(String[]::new));
      assertEquals(ExitCodes.DISK, ended.exitCode(), ended::toString);
      assertTrue(ended.errors().contains("on this disk. Set TMPDIR"), ended::toString);
      assertEquals(0, Objects.requireNonNull(disk.directory().toFile().list()).length);
    }
  }
}
