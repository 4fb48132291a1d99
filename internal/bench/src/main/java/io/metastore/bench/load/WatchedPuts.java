package io.metastore.bench.load;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.PutRequest;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/** Puts of watched keys in turns. Each value begins with the time at which it was sent. */
public final class WatchedPuts extends Workload {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final WatchPlan plan;
  private final KeySequence keys;
  private final byte[] filling;
  private final AtomicLongArray acknowledged;

  /** Creates puts with values of this size, which must have room for a time. */
  public WatchedPuts(WatchPlan plan, int valueSize) {
    super(EtcdMethod.PUT);
    this.plan = plan;
    this.keys = plan.keys();
    this.filling = Values.of(new byte[1], valueSize);
    this.acknowledged = new AtomicLongArray(plan.blocks());
  }

  @Override
  byte[] request(long number) {
    byte[] value = filling.clone();
    stamp(value);
    return PutRequest.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(keys.forRequest(number)))
        .setValue(UnsafeByteOperations.unsafeWrap(value))
        .build()
        .toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) {
    acknowledged.incrementAndGet(plan.blockOfPut(number));
    return Optional.empty();
  }

  /** Writes the present time at the beginning of a value, if it has room for it. */
  static void stamp(byte[] value) {
    if (value.length >= Long.BYTES) {
      LONGS.set(value, 0, System.nanoTime());
    }
  }

  /** Returns the time at which a value was sent, by {@link System#nanoTime}. */
  static long sentNanos(byte[] buffer, int offset) {
    return (long) LONGS.get(buffer, offset);
  }

  /** Returns the number of acknowledged puts of a block's keys. */
  long acknowledged(int block) {
    return acknowledged.get(block);
  }

  /** Returns the number of events that all watchers together must get for the acknowledged puts. */
  public long events() {
    long events = 0;
    for (int block = 0; block < plan.blocks(); block++) {
      events += acknowledged.get(block) * plan.watchersOf(block);
    }
    return events;
  }
}
