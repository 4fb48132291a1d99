package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.LeaseStatus;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.KeyInterval;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.history.ReadableKeys;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore lease}. */
@Command(name = "lease", description = "Grant, list, renew and revoke leases.")
final class LeaseCommand extends ClientCommand {
  // Replaced by the subcommands that only read.
  private String permission = Remedies.eachKey("write", "of the lease");

  @Override
  String permission() {
    return permission;
  }

  @Command(name = "grant", description = "Create a lease, and print its id.")
  int grant(
      @Parameters(paramLabel = "<ttl>", description = "Time to live, such as 60s.") String ttl)
      throws IOException {
    return connected(
        store -> {
          String id = Notation.id(store.grantLease(0, Notation.ttl("<ttl>", ttl)));
          out().result(new OutputRow().with("id", id), id);
          return 0;
        });
  }

  @Command(name = "list", description = "List the leases with their times in seconds.")
  int list() throws IOException {
    permission = Remedies.eachKey("read", "with a lease");
    return connected(
        store -> {
          List<Long> ids;
          try {
            ids = store.leases();
          } catch (RefusedException e) {
            List<KeyInterval> readable =
                e.code() == ErrorCode.PERMISSION_DENIED ? reports().readable() : List.of();
            if (readable.isEmpty()) {
              throw e;
            }
            return listOfKeys(store, ReadableKeys.within(readable, Bytes.EMPTY));
          }
          out()
              .table(
                  ids.stream()
                      .flatMap(id -> store.leaseStatus(id).stream())
                      .map(LeaseCommand::row));
          return 0;
        });
  }

  /** Lists the leases of some keys. The Lease service lists either all leases or none. */
  private int listOfKeys(Metastore store, List<Keys> readable) throws IOException {
    Map<Long, Integer> keys = new LinkedHashMap<>();
    for (Keys part : readable) {
      // With the values, because a read of keys only leaves out their leases.
      store.stream(Range.of(part))
          .filter(entry -> entry.lease() != 0)
          .forEach(entry -> keys.merge(entry.lease(), 1, Integer::sum));
    }
    try (OutputTable table = out().table()) {
      for (Map.Entry<Long, Integer> lease : keys.entrySet()) {
        LeaseTimeToLiveResponse times = reports().leaseTimes(lease.getKey());
        if (times.getTTL() >= 0) {
          table.add(row(lease.getKey(), times.getGrantedTTL(), times.getTTL(), lease.getValue()));
        }
      }
    }
    out().note("Leases without a key that this user may read are left out.");
    return 0;
  }

  private static OutputRow row(LeaseStatus lease) {
    return row(
        lease.id(), lease.ttl().toSeconds(), lease.remaining().toSeconds(), lease.keys().size());
  }

  private static OutputRow row(long id, long ttlSeconds, long remainingSeconds, int keys) {
    return new OutputRow()
        .with("id", Notation.id(id))
        .with("ttl", ttlSeconds)
        .with("remaining", remainingSeconds)
        .with("keys", keys);
  }

  @Command(name = "get", description = "Show the time left of a lease, and its keys.")
  int get(@Parameters(paramLabel = "<id>") String id) throws IOException {
    permission = Remedies.eachKey("read", "of the lease");
    return connected(
        store -> {
          LeaseStatus lease =
              store.leaseStatus(Notation.parseId(id)).orElseThrow(() -> missing(id));
          List<OutputRow> keys =
              lease.keys().stream().sorted().map(key -> new OutputRow().with("key", key)).toList();
          out()
              .result(
                  row(lease).with("keys", keys),
                  "%d s of %d s are left."
                      .formatted(lease.remaining().toSeconds(), lease.ttl().toSeconds()));
          if (!out().isJson()) {
            out().table(keys.stream());
          }
          return 0;
        });
  }

  @Command(name = "keep-alive", description = "Renew a lease until this command is stopped.")
  int keepAlive(
      @Parameters(paramLabel = "<id>") String id,
      @Option(names = "--once", description = "Renew it once.") boolean once)
      throws IOException {
    return connected(
        store -> {
          Duration ttl = renew(store, id);
          if (once) {
            return 0;
          }
          while (true) {
            TaskScope.pause(ttl.toNanos() / 3);
            try {
              ttl = renew(store, id);
            } catch (UnavailableException | UnknownOutcomeException e) {
              out().note("Not renewed, trying again: " + ClusterFailures.reason(e));
            }
          }
        });
  }

  private Duration renew(Metastore store, String id) {
    Duration ttl = store.renewLease(Notation.parseId(id)).orElseThrow(() -> missing(id));
    out()
        .result(
            new OutputRow().with("id", id).with("ttl", ttl.toSeconds()),
            "Renewed for " + ttl.toSeconds() + " s.");
    out().flush();
    return ttl;
  }

  @Command(name = "revoke", description = "End a lease, and delete its keys.")
  int revoke(@Parameters(paramLabel = "<id>") String id) throws IOException {
    return change(
        store -> {
          if (!store.revokeLease(Notation.parseId(id))) {
            throw missing(id);
          }
        },
        "Revoked the lease " + id + ".");
  }

  private static CommandFailure missing(String id) {
    return new CommandFailure(
        ExitCodes.NOT_FOUND, "there is no lease " + id + "; it may have ended");
  }
}
