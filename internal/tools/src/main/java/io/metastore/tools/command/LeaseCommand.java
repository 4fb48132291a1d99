package io.metastore.tools.command;

import io.metastore.api.LeaseStatus;
import io.metastore.api.Metastore;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.task.TaskScope;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore lease}. */
@Command(name = "lease", description = "Grant, list, renew and revoke leases.")
final class LeaseCommand extends ClientCommand {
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
    return listing(
        store ->
            store.leases().stream()
                .flatMap(id -> store.leaseStatus(id).stream())
                .map(LeaseCommand::row));
  }

  private static OutputRow row(LeaseStatus lease) {
    return new OutputRow()
        .with("id", Notation.id(lease.id()))
        .with("ttl", lease.ttl().toSeconds())
        .with("remaining", lease.remaining().toSeconds())
        .with("keys", lease.keys().size());
  }

  @Command(name = "get", description = "Show the time left of a lease, and its keys.")
  int get(@Parameters(paramLabel = "<id>") String id) throws IOException {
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
          while (!once) {
            TaskScope.pause(ttl.toNanos() / 3);
            try {
              ttl = renew(store, id);
            } catch (UnavailableException | UnknownOutcomeException e) {
              out().note("Not renewed, trying again: " + ClusterFailures.reason(e));
            }
          }
          return 0;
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
