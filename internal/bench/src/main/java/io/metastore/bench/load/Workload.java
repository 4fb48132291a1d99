package io.metastore.bench.load;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.metastore.bench.client.EtcdMethod;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Numbered requests of a run, and the check of their answers. Thread-safe: all clients of a run
 * share one workload.
 */
public abstract class Workload {
  static final String MALFORMED = "malformed answer";

  private final EtcdMethod method;
  private final AtomicLong next = new AtomicLong();

  Workload(EtcdMethod method) {
    this.method = method;
  }

  /** Returns puts of keys, each with the value that follows from it. */
  public static Workload puts(KeySequence keys, Values values, AckLog acked) {
    return new PutWorkload(keys, values, acked);
  }

  /** Returns puts that take turns with deletes of the key that was put {@code lag} puts before. */
  public static Workload putsAndDeletes(KeySequence keys, Values values, long lag) {
    return new ChurnWorkload(keys, values, lag);
  }

  /** Returns gets of single keys. An answer without the key counts as an error. */
  public static Workload gets(KeySequence keys, boolean serializable) {
    return new RangeWorkload(keys, serializable, false);
  }

  /** Returns lists of all keys with the prefix. An empty answer counts as an error. */
  public static Workload lists(KeySequence keys, boolean serializable) {
    return new RangeWorkload(keys, serializable, true);
  }

  /** Returns linearizable gets and puts at random; {@code putShare} of them, 0 to 1, are puts. */
  public static Workload mix(KeySequence keys, Values values, double putShare) {
    return new MixedWorkload(
        gets(keys, false), puts(keys, values, AckLog.none()), putShare, keys.seed());
  }

  /** Returns transactions of {@code operations}, of which the first {@code gets} are gets. */
  public static Workload transactions(KeySequence keys, Values values, int operations, int gets) {
    return new TxnWorkload(keys, values, operations, gets);
  }

  /** Returns gets that check the values of acknowledged puts, and print the first wrong keys. */
  public static Workload verification(List<byte[]> keys, Values values, PrintWriter out) {
    return new VerifyWorkload(keys, values, out);
  }

  /** Returns the method of the request with a number. */
  EtcdMethod method(long number) {
    return method;
  }

  /** Returns the number of the next request, from 0 on. Later runs continue the sequence. */
  final long next() {
    return next.getAndIncrement();
  }

  /** Returns the encoded request with a number. */
  abstract byte[] request(long number);

  /**
   * Checks the answer to the request with a number.
   *
   * @return the error, as a text to count it by; empty if the answer is correct
   * @throws IOException if the answer is malformed
   */
  abstract Optional<String> error(long number, byte[] response) throws IOException;

  /** Returns the names of the kinds of requests whose latencies are reported apart. */
  List<String> kinds() {
    return List.of();
  }

  /** Returns the index in {@link #kinds} of a request that got a correct answer. */
  int kindOf(long number, byte[] response) throws IOException {
    return 0;
  }

  /**
   * Reads an encoded message up to a field; returns false if it has none. The rest is not decoded:
   * that would take processor time from a server on the same machine.
   */
  static boolean seek(CodedInputStream in, int field) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == field) {
        return true;
      }
      in.skipField(tag);
    }
    return false;
  }
}
