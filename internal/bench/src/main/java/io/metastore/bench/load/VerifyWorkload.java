package io.metastore.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Linearizable gets of listed keys, which check that each has the value of {@link Values}. */
final class VerifyWorkload extends Workload {
  private static final String MISSING = "acknowledged put is missing";
  private static final String WRONG = "acknowledged put has another value";

  /** Maximum number of keys that are printed. */
  private static final int PRINTED_MAX = 10;

  private final List<byte[]> keys;
  private final Values values;
  private final PrintWriter out;
  private final AtomicInteger printed = new AtomicInteger();

  VerifyWorkload(List<byte[]> keys, Values values, PrintWriter out) {
    super(EtcdMethod.RANGE);
    this.keys = keys;
    this.values = values;
    this.out = out;
  }

  @Override
  byte[] request(long number) {
    return RangeRequest.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(keys.get((int) number)))
        .build()
        .toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) {
    byte[] key = keys.get((int) number);
    try {
      RangeResponse range = RangeResponse.parseFrom(response);
      if (range.getKvsCount() == 0) {
        return failed(key, MISSING);
      }
      ByteString expected = UnsafeByteOperations.unsafeWrap(values.of(key));
      return range.getKvs(0).getValue().equals(expected) ? Optional.empty() : failed(key, WRONG);
    } catch (InvalidProtocolBufferException e) {
      return failed(key, MALFORMED);
    }
  }

  private Optional<String> failed(byte[] key, String text) {
    if (printed.incrementAndGet() <= PRINTED_MAX) {
      out.println(text + ": " + new String(key, StandardCharsets.UTF_8));
    }
    return Optional.of(text);
  }
}
