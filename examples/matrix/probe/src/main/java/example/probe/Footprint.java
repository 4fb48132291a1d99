package example.probe;

import io.metastore.api.Metastore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Program that prints the start time, the threads and the memory of an embedded store on Linux. */
public final class Footprint {
  private Footprint() {}

  /** Takes the name of an engine and a new directory. */
  public static void main(String[] arguments) throws IOException {
    long start = System.nanoTime();
    try (Metastore store =
        Metastore.embedded(Path.of(arguments[1])).withStorage(arguments[0]).open()) {
      long millis = (System.nanoTime() - start) / 1_000_000;
      store.put("a", "b");
      System.gc();
      Runtime runtime = Runtime.getRuntime();
      System.out.printf(
          "open %d ms, %d Java threads, heap %d MB, %s%n",
          millis,
          Thread.getAllStackTraces().size(),
          (runtime.totalMemory() - runtime.freeMemory()) / 1_000_000,
          Files.readAllLines(Path.of("/proc/self/status")).stream()
              .filter(line -> line.matches("(VmRSS|Threads):.*"))
              .map(line -> line.replaceAll("\\s+", " "))
              .toList());
    }
  }
}
