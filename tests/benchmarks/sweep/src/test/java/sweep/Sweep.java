package sweep;

import io.metastore.api.Metastore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Times the rows on each server in turn, and prints the figures in the format of figures.sh. */
final class Sweep {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  private Sweep() {}

  /**
   * The arguments: a folder, a pattern for the rows, the rounds, the milliseconds of a measurement,
   * and then the name, the endpoints and the command line client of each server.
   */
  public static void main(String[] words) throws Exception {
    // The threads of the stores would keep the process alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace(System.err);
              System.exit(1);
            });
    List<String> arguments = List.of(words);
    Path folder = Path.of(arguments.get(0));
    List<Row> rows = select(Pattern.compile(arguments.get(1)));
    long nanos = Duration.ofMillis(Long.parseLong(arguments.get(3))).toNanos();
    List<Subject> servers = new ArrayList<>();
    for (int i = 4; i < arguments.size(); i += 3) {
      Members members = new Members(List.of(arguments.get(i + 1).split(",", -1)));
      Metastore store = Metastore.remote(members.urls()).withRequestTimeout(TIMEOUT).connect();
      List<String> client = List.of(arguments.get(i + 2).split(" ", -1));
      servers.add(new Subject(arguments.get(i), store, members, client, folder));
    }
    List<Subject> embedded = new ArrayList<>();
    if (rows.stream().anyMatch(row -> row.via() == Row.Via.EMBEDDED)) {
      Metastore store =
          Metastore.embedded(folder.resolve("embedded")).withRequestTimeout(TIMEOUT).open();
      embedded.add(
          new Subject(servers.getLast().name, store, new Members(List.of()), List.of(), folder));
    }
    // Round 0 warms up the code of each row. A command starts a new JVM anyway.
    for (int round = 0; round <= Integer.parseInt(arguments.get(2)); round++) {
      for (Row row : rows) {
        for (Subject subject : row.via() == Row.Via.EMBEDDED ? embedded : servers) {
          if (round > 0 || !(row.via() == Row.Via.CLI || subject.isEtcd())) {
            measure(row, subject, round, nanos);
          }
        }
      }
      Collections.rotate(servers, 1);
    }
    System.exit(0);
  }

  private static List<Row> select(Pattern wanted) {
    List<Row> rows =
        Stream.of(
                new RpcRows(Row.Via.GRPC),
                new RpcRows(Row.Via.GATEWAY),
                new RestRows(),
                new CommandRows(),
                new JavaRows(Row.Via.REMOTE),
                new JavaRows(Row.Via.EMBEDDED))
            .flatMap(table -> table.all.stream())
            .filter(row -> wanted.matcher(label(row)).find())
            .toList();
    if (rows.isEmpty()) {
      throw new IllegalArgumentException("no row matches ROWS=" + wanted);
    }
    return rows;
  }

  private static String label(Row row) {
    return row.via().name().toLowerCase(Locale.ROOT) + ": " + row.name();
  }

  private static void measure(Row row, Subject subject, int round, long nanos) throws Exception {
    try {
      Row actual = subject.isEtcd() && row.via() == Row.Via.REST ? inGateway(row) : row;
      double millis = millis(actual.setup().prepare(subject), row.clients(), nanos);
      if (round > 0) {
        System.out.printf(
            Locale.ROOT, "%s\t%s\t%d\tms\t%.4f%n", subject.name, label(row), round, millis);
      }
    } catch (Row.NotOffered e) {
      // The table has an empty cell.
    } catch (Exception e) {
      throw new IllegalStateException(label(row) + " has failed on " + subject.name, e);
    }
    subject.cleanUp();
  }

  private static Row inGateway(Row rest) throws Row.NotOffered {
    return new RpcRows(Row.Via.GATEWAY)
        .all.stream()
            .filter(row -> row.name().equals(rest.name()))
            .findAny()
            .orElseThrow(Row.NotOffered::new);
  }

  /** Returns the time of all clients' steps, divided by the number of steps. */
  private static double millis(Row.Step step, int clients, long nanos) throws Exception {
    long start = System.nanoTime();
    Callable<Long> client =
        () -> {
          long steps = 0;
          do {
            step.run();
            steps++;
          } while (clients > 0 && System.nanoTime() - start < nanos);
          return steps;
        };
    long steps = 0;
    for (Future<Long> done : THREADS.invokeAll(Collections.nCopies(Math.max(1, clients), client))) {
      steps += done.get();
    }
    return (System.nanoTime() - start) / 1e6 / steps;
  }
}
