package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.options.NodeOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Salvage of a killed member with many small keys, after damage to each kind of file. */
final class SalvageIT {
  /** Keys in the store's files. One more is only in the log. */
  private static final int KEYS = 2000;

  private static final int DAMAGED_BYTES = 16;

  @TempDir private static Path shared;
  @TempDir private Path temp;

  @BeforeAll
  static void fill() throws Exception {
    Path data = shared.resolve("data");
    try (Node node = Nodes.startReady(Nodes.withoutPeers(Nodes.options(data, "rocksdb")))) {
      Nodes.awaitPublished(node);
      var grant = LeaseGrantRequest.newBuilder().setTTL(3600).build();
      long lease = get(node.store().leaseGrant(grant, TIMEOUT)).getID();
      put(node, "key-0", "former");
      for (int from = 0; from < KEYS; from += 100) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int n = from; n < from + 100; n++) {
          puts.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(ByteString.copyFromUtf8("key-" + n))
              .setValue(ByteString.copyFromUtf8("x".repeat(60)))
              .setLease(n % 2 * lease);
        }
        get(node.store().txn(puts.build(), TIMEOUT));
      }
    }
    // A closed store, because a running one may be merging its files.
    DataCopies.copy(data.resolve("store"), shared.resolve("store"));
    try (Node node = Nodes.startReady(Nodes.withoutPeers(Nodes.options(data, "rocksdb")))) {
      put(node, "key-1", "without its lease");
      put(node, "logged", "value");
    }
    FileTrees.delete(data.resolve("store"));
    Files.move(shared.resolve("store"), data.resolve("store"));
  }

  @BeforeEach
  void copy() throws Exception {
    DataCopies.copy(shared.resolve("data"), data());
  }

  private Path data() {
    return temp.resolve("data");
  }

  private List<Path> files(String ending) throws IOException {
    try (Stream<Path> all = Files.walk(data())) {
      return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }

  /** Returns the newest file of a keyspace, whose name is among the file's properties. */
  private Path file(Keyspace keyspace) throws IOException {
    for (Path file : files(".sst").reversed()) {
      if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("name" + keyspace)) {
        return file;
      }
    }
    throw new AssertionError("no file of " + keyspace);
  }

  private static void damage(Path file, int percent) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = Math.max(0, bytes.length - DAMAGED_BYTES) * percent / 100;
    Arrays.fill(bytes, at, Math.min(bytes.length, at + DAMAGED_BYTES), (byte) 'Z');
    Files.write(file, bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "VERSIONS, 0",
    "VERSIONS, 100",
    "LOG, 0",
    "LOG, 100",
    "LEASE, 0",
    "LEASE, 100",
    "MEMBER, 0",
    "MEMBER, 100"
  })
  void damageToAnotherTableCostsNoKey(Keyspace keyspace, int percent) throws Exception {
    damage(file(keyspace), percent);
    assertEquals(KEYS + 1, Salvaged.from(data(), temp).keys().size());
  }

  @Test
  void aLostFileOfTheHistoryCostsNoKey() throws Exception {
    Files.delete(file(Keyspace.VERSIONS));
    assertEquals(KEYS + 1, Salvaged.from(data(), temp).keys().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"log-mark", "raft-meta", "raft-meta.conf", "FLUSHED"})
  void damageToASmallFileCostsNoKey(String name) throws Exception {
    damage(files(name).getFirst(), 0);
    assertEquals(KEYS + 1, Salvaged.from(data(), temp).keys().size());
  }

  @Test
  void aStoreThatHasLostItsPositionInTheLogGivesItsOwnKeys() throws Exception {
    damage(file(Keyspace.META), 100);
    Salvaged salvaged = Salvaged.from(data(), temp);
    assertEquals(KEYS, salvaged.keys().size());
    assertTrue(
        salvaged.missing().getLast().startsWith("any writes after revision 22,"),
        salvaged.missing()::toString);
  }

  @Test
  void noWatchGoesOnInAStoreThatLacksKeys() throws Exception {
    damage(file(Keyspace.CURRENT), 50);
    NodeOptions options = Nodes.options(temp.resolve("restored"), "rocksdb");
    Path scratch = Files.createDirectory(temp.resolve("scratch"));
    long last;
    try (StoppedMember member =
        StoppedMember.salvage(data(), options.engine(), scratch, Arrays::toString, _ -> {})) {
      last = member.contents().header().getRevision();
      MemberRestore.of(options, options.cluster()).run(member.contents(), MemberRestore.JUMP);
    }
    try (Node node = Nodes.startReady(options)) {
      put(node, "new", "1");
      assertTrue(RevisionJumpIT.watchAfter(node, last).getCanceled());
      assertTrue(RevisionJumpIT.watchAfter(node, last - 1).getCanceled());
    }
  }

  @ParameterizedTest
  @CsvSource({"20, 70, 1700", "0, 100, 2"})
  void eachKeyIsSavedOrNamed(int first, int second, int savedMin) throws Exception {
    Path file = file(Keyspace.CURRENT);
    damage(file, first);
    damage(file, second);
    Salvaged salvaged = Salvaged.from(data(), temp);
    assertTrue(salvaged.keys().size() >= savedMin, () -> salvaged.keys().size() + " keys");
    assertFalse(salvaged.missing().isEmpty());
    for (int n = 0; n < KEYS; n++) {
      String key = "key-" + n;
      assertTrue(
          salvaged.keys().contains(key) || salvaged.missing().contains("the key " + key), key);
    }
  }
}
