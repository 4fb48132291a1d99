package io.metastore.app.cluster;

import java.util.List;
import java.util.stream.Stream;

/** All kinds of faults. */
final class FaultKinds {
  static final List<FaultRun.Trouble> ALL =
      Stream.<List<? extends FaultRun.Trouble>>of(
              List.of(ClientFault.values()),
              List.of(ClockFault.values()),
              List.of(DiskFault.values()),
              List.of(LineFault.values()),
              List.of(MemberFault.values()),
              List.of(MembershipFault.values()),
              List.of(NetworkFault.values()),
              List.of(PipelineFault.values()),
              StallFault.all(),
              FailoverFault.ALL)
          .<FaultRun.Trouble>flatMap(List::stream)
          .toList();

  private FaultKinds() {}
}
