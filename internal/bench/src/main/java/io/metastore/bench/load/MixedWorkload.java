package io.metastore.bench.load;

import io.metastore.bench.client.EtcdMethod;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Gets and puts in a proportion. The kind of a request follows from its number and a seed. */
final class MixedWorkload extends Workload {
  private static final List<String> KINDS = List.of("get", "put");

  private final Workload gets;
  private final Workload puts;
  private final double putShare;
  private final long salt;

  /** Creates a mix in which {@code putShare}, from 0 to 1, of the requests are puts. */
  MixedWorkload(Workload gets, Workload puts, double putShare, long seed) {
    super(EtcdMethod.RANGE);
    this.gets = gets;
    this.puts = puts;
    this.putShare = putShare;
    // Not the seed itself, so that the kind of a request is independent of its key.
    this.salt = KeySequence.mix(~seed);
  }

  private boolean isPut(long number) {
    return (KeySequence.mix(salt + number) >>> 11) * 0x1p-53 < putShare;
  }

  private Workload of(long number) {
    return isPut(number) ? puts : gets;
  }

  @Override
  EtcdMethod method(long number) {
    return of(number).method(number);
  }

  @Override
  byte[] request(long number) {
    return of(number).request(number);
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    return of(number).error(number, response);
  }

  @Override
  List<String> kinds() {
    return KINDS;
  }

  @Override
  int kindOf(long number, byte[] response) {
    return isPut(number) ? 1 : 0;
  }
}
