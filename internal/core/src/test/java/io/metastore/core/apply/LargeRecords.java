package io.metastore.core.apply;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.Engines;
import io.metastore.core.Ops;
import io.metastore.core.Texts;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Main class of a process whose small commands change more large values, or long keys, than fit in
 * its heap. The revoke of values fails before its end, is taken back, and runs again.
 */
final class LargeRecords {
  /** Commands on all records. */
  enum Shape {
    REVOKE_VALUES,
    REVOKE_KEYS,
    DELETE_KEYS,
    DRAIN_OF_PUTS,
    TXN_OF_PUTS,
    TXN_OF_DELETES
  }

  private static final int RECORDS = 100;

  /** Random, because the store packs a value that repeats itself. */
  private static final String LARGE =
      new Random(1)
          .ints(512 << 10, 'A', 'z')
          .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
          .toString();

  private static final long LEASE = 7;

  private LargeRecords() {}

  /** Arguments: a directory and a shape. Prints the number of remaining keys. */
  public static void main(String[] args) {
    Shape shape = Shape.valueOf(args[1]);
    boolean longKeys = shape == Shape.REVOKE_KEYS || shape == Shape.DELETE_KEYS;
    try (StorageEngine engine = Engines.named("rocksdb").open(StorageOptions.of(Path.of(args[0])));
        StateMachine machine = StateMachine.open(engine, LocalProposals.NONE)) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60).build();
      apply(machine, Stream.of(Proposal.newBuilder().setLeaseGrant(grant).build()));
      keys()
          .map(key -> longKeys ? put(key + LARGE) : put(key).setValue(Texts.bytes(LARGE)))
          .forEach(put -> apply(machine, Stream.of(Texts.put(put.setLease(LEASE)))));
      if (shape == Shape.REVOKE_VALUES) {
        Stream<Proposal> unknown = Stream.of(Proposal.getDefaultInstance());
        assertThrows(
            IllegalStateException.class,
            () -> apply(machine, Stream.concat(commands(shape), unknown)));
      }
      apply(machine, commands(shape));
      System.out.println(LargeDelete.LEFT + machine.state().keys());
    }
  }

  private static Stream<Proposal> commands(Shape shape) {
    return switch (shape) {
      case REVOKE_VALUES, REVOKE_KEYS ->
          Stream.of(
              Proposal.newBuilder()
                  .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE))
                  .build());
      case DELETE_KEYS -> Stream.of(Texts.delete("k", Texts.NO_END));
      case DRAIN_OF_PUTS -> keys().map(key -> Texts.put(put(key).setPrevKv(true)));
      case TXN_OF_PUTS -> txn(keys().map(key -> Ops.put(put(key).setIgnoreValue(true))));
      case TXN_OF_DELETES -> txn(keys().map(key -> Ops.delete(key, "")));
    };
  }

  private static Stream<String> keys() {
    return IntStream.range(0, RECORDS).mapToObj(i -> "k" + i);
  }

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(Texts.bytes(key));
  }

  private static Stream<Proposal> txn(Stream<RequestOp> operations) {
    return Stream.of(
        Proposal.newBuilder().setTxn(Ops.txn(operations.toArray(RequestOp[]::new))).build());
  }

  private static void apply(StateMachine machine, Stream<Proposal> proposals) {
    long index = machine.state().appliedIndex() + 1;
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, index), proposals.toList());
    machine.apply(List.of(new Commit(index, 1, List.of(ByteBuffer.wrap(entry)))));
  }
}
