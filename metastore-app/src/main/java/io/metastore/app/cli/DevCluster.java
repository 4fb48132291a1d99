package io.metastore.app.cli;

import io.metastore.api.file.ShellWords;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Cluster on this machine, controlled by commands from the terminal. Any thread may call {@link
 * #stop}; all other methods are for one thread.
 */
final class DevCluster {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /** Longer than a member needs to stop, which is 5 s at most. */
  private static final Duration STOP_MAX = Duration.ofSeconds(8);

  private final List<DevMember> members;
  private final DevSecurity security;
  private final PrintStream out;

  private final Object reports = new Object();

  /** False after the end of the input. Guarded by {@link #reports}, like the next field. */
  private boolean interactive = true;

  /** Members that have ended, and whose user was told to enter a command. */
  private final Set<DevMember> awaitingCommand = new HashSet<>();

  /** For each member, a future that completes when its end has been reported. */
  private final Map<DevMember, CompletableFuture<Void>> ends = new HashMap<>();

  DevCluster(List<DevMember> members, DevSecurity security, PrintStream out) {
    this.members = List.copyOf(members);
    this.security = security;
    this.out = out;
  }

  /** Starts all members and waits until they serve. Returns false if one ends before that. */
  boolean start() throws IOException, InterruptedException {
    for (DevMember member : members) {
      member.start();
    }
    if (!awaitReady(members)) {
      return false;
    }
    out.println();
    out.println("MetaStore runs a cluster of " + members.size());
    out.println();
    for (DevMember member : members) {
      out.println(
          "  %s  clients %s  peers %s  log %s"
              .formatted(member.name(), member.clientUrl(), member.peerUrl(), member.log()));
    }
    out.println();
    out.println(
        "  Try      metastore "
            + security.clientFlags()
            + "--endpoints="
            + members.stream().map(DevMember::endpoint).collect(Collectors.joining(","))
            + " member list");
    out.println("  Restart  r and Enter: members that ended; r 2 and Enter: n2");
    out.println("  Stop     Ctrl-C");
    out.flush();
    members.forEach(this::watch);
    return true;
  }

  /**
   * Waits without a limit, because a busy machine may need minutes, and reports the members' state.
   */
  private boolean awaitReady(List<DevMember> started) throws IOException, InterruptedException {
    List<DevMember> awaited = new ArrayList<>(started);
    long reported = System.nanoTime();
    while (!awaited.isEmpty()) {
      for (DevMember member : List.copyOf(awaited)) {
        if (member.awaitReady(POLL_INTERVAL)) {
          awaited.remove(member);
        } else if (member.exitCode().isPresent()) {
          report(
              member, "ended with exit code " + member.exitCode().get() + ": " + lastLine(member));
          return false;
        }
      }
      if (System.nanoTime() - reported > REPORT_INTERVAL.toNanos()) {
        reported = System.nanoTime();
        for (DevMember member : awaited) {
          report(member, "does not serve yet; last log line: " + lastLine(member));
        }
      }
    }
    return true;
  }

  private static String lastLine(DevMember member) throws IOException {
    String line = member.lastLine();
    return line.isEmpty() ? "none" : line;
  }

  private void report(DevMember member, String what) {
    out.println("metastore: " + member.name() + " " + what);
    out.flush();
  }

  private void watch(DevMember member) {
    ends.put(member, member.whenEnded(() -> reportEnd(member)));
  }

  private void reportEnd(DevMember member) {
    synchronized (reports) {
      if (interactive) {
        awaitingCommand.add(member);
      }
      String restart =
          interactive
              ? "r and Enter starts it again"
              : "start it again by: metastore "
                  + member.arguments().stream()
                      .map(ShellWords::quoted)
                      .collect(Collectors.joining(" "));
      int exitCode = member.exitCode().orElse(0);
      report(member, "ended with exit code " + exitCode + ", see " + member.log() + "; " + restart);
    }
  }

  /**
   * Executes commands until the end of the input, and then waits until all members have ended.
   * Without a terminal the input is empty.
   */
  void execute(InputStream in) throws IOException, InterruptedException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    for (Optional<String> line = next(lines); line.isPresent(); line = next(lines)) {
      execute(line.get().strip());
    }
    endCommands();
    ends.values().forEach(CompletableFuture::join);
  }

  /** Corrects what was said about members that have ended: nobody can enter a command any more. */
  private void endCommands() {
    synchronized (reports) {
      interactive = false;
      awaitingCommand.forEach(this::reportEnd);
    }
  }

  /** Reads a line. A background process cannot read from the terminal; its input is empty too. */
  private static Optional<String> next(BufferedReader lines) {
    try {
      return Optional.ofNullable(lines.readLine());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private void execute(String command) throws IOException, InterruptedException {
    if (command.isEmpty()) {
      return;
    }
    List<DevMember> chosen =
        members.stream()
            .filter(
                member ->
                    command.equals("r")
                        ? member.exitCode().isPresent()
                        : command.matches("r\\s*n?" + member.name().substring(1)))
            .toList();
    if (chosen.isEmpty()) {
      out.println(
          command.equals("r")
              ? "metastore: all members are running; r 2 restarts n2"
              : "metastore: r restarts members that ended, r 2 restarts n2");
      out.flush();
    }
    for (DevMember member : chosen) {
      member.stop(STOP_MAX);
      synchronized (reports) {
        awaitingCommand.remove(member);
      }
      member.start();
    }
    for (DevMember member : chosen) {
      if (awaitReady(List.of(member))) {
        report(member, "serves again");
        watch(member);
      }
    }
  }

  /** Stops all members for good. */
  void stop() {
    members.forEach(DevMember::terminate);
    members.forEach(member -> member.awaitEnd(STOP_MAX));
  }
}
