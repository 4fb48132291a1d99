package io.metastore.bench;

import io.metastore.bench.delay.DelayProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command {@code metastore bench delay}. */
@Command(
    name = "delay",
    description = {
      "Put a distance between members on this machine, until the process is ended.",
      "A TCP proxy on 127.0.0.1 delays all bytes by a fixed time. Let each member advertise a port"
          + " of the proxy as its peer URL.",
    })
final class DelayCommand extends CheckedCommand {
  private static final Pattern PORTS = Pattern.compile("\\s*(\\d{1,5}):(\\d{1,5})\\s*");
  private static final int PORT_MAX = 65_535;

  @Option(
      names = "--round-trip",
      paramLabel = "<time>",
      defaultValue = "20ms",
      description = "Added time of a round trip, half in each direction (${DEFAULT-VALUE}).")
  private Duration roundTrip = Duration.ZERO;

  @Option(
      names = "--forward",
      paramLabel = "<port:port>",
      split = ",",
      required = true,
      description = "Port of the proxy and port of its member; several with commas between them.")
  private List<String> forwards = List.of();

  private final Map<Integer, Integer> targets = new LinkedHashMap<>();

  @Override
  public void check(OptionChecks checks) {
    targets.clear();
    Set<Integer> used = new HashSet<>();
    for (String forward : forwards) {
      Matcher ports = PORTS.matcher(forward);
      checks.allow(
          ports.matches(), "--forward", forward, "must be two ports of 127.0.0.1, as 2380:12380");
      int own = Integer.parseInt(ports.group(1));
      int target = Integer.parseInt(ports.group(2));
      checks.between("--forward", own, 1, PORT_MAX);
      checks.between("--forward", target, 1, PORT_MAX);
      // Else the proxy might connect to itself without end.
      checks.allow(
          used.add(own) && used.add(target), "--forward", forward, "must not repeat a port");
      targets.put(own, target);
    }
  }

  @Override
  int run() throws IOException, InterruptedException {
    try (DelayProxy proxy = new DelayProxy(roundTrip)) {
      for (Map.Entry<Integer, Integer> ports : targets.entrySet()) {
        var _ = proxy.forward(ports.getKey(), ports.getValue());
      }
      command().getErr().println("bench: listening on " + targets.keySet());
      command().getErr().flush();
      proxy.await();
      return 0;
    }
  }
}
