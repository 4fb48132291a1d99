package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Bytes;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.testkit.ShortJvm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Test of a stream with more data than fits in memory, in a process with a small heap. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class StreamMemoryTest {
  private static final int SMALL = 200;
  private static final int LARGE = 250;
  private static final int LARGE_BYTES = 500_000;

  @TempDir private Path directory;

  @Test
  void largeValuesAfterSmallOnesDoNotFillTheMemory() throws Exception {
    Process process =
        new ProcessBuilder(
                ShortJvm.command(
                    "-Xmx192m",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Reader.class.getName(),
                    directory.resolve("data").toString()))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  /** Program of the process with the small heap. */
  static final class Reader {
    private Reader() {}

    /** Writes the data, then reads all of it, embedded and over the network. */
    public static void main(String[] arguments) {
      EmbeddedSetup options =
          Patient.at(Path.of(arguments[0]))
              .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try (Metastore store = options.open();
          Metastore remote = Patient.connect(store)) {
        for (int i = 0; i < SMALL; i += 100) {
          store.txn(
              Txn.when()
                  .then(
                      IntStream.range(i, i + 100)
                          .mapToObj(n -> Put.of("k%04d".formatted(n), ""))
                          .toArray(Put[]::new)));
        }
        Bytes large = Bytes.copyOf(new byte[LARGE_BYTES]);
        for (int i = SMALL; i < SMALL + LARGE; i++) {
          store.put(Bytes.of("k%04d".formatted(i)), large);
        }
        for (Metastore reader : new Metastore[] {store, remote}) {
          long read = reader.stream(Range.of(Keys.all())).mapToLong(e -> e.value().size()).sum();
          if (read != (long) LARGE * LARGE_BYTES) {
            throw new AssertionError("read " + read);
          }
        }
      }
    }
  }
}
