package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.core.value.PackedValue;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.testkit.ShortJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test that a disk may be full at any write of a member: of its first start, of its log, its store,
 * and its end. When there is room again, the member starts and has everything that it has
 * acknowledged.
 *
 * <p>{@code -Dmetastore.disk.step=1} tries each write instead of some.
 */
@Tag("long")
final class FullDiskTest {
  private static final int STEP = Integer.getInteger("metastore.disk.step", 9);
  private static final int KEYS = 5;

  /** Value that does not compress, and so gets a row of its own in a blob file. */
  private static final String LARGE =
      new Random(0)
          .ints(PackedValue.LENGTH_MIN, '0', 'z')
          .mapToObj(Character::toString)
          .collect(Collectors.joining());

  @TempDir private Path temp;

  @EveryEngine
  void nothingIsLostWhicheverWriteFindsTheDiskFull(String engine) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/gcc")), "needs a C compiler (Debian: gcc)");
    String classPath =
        Stream.of(
                Path.of("target", "test-classes").toAbsolutePath().toString(),
                System.getProperty("jdk.module.path", ""),
                System.getProperty("java.class.path"))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(File.pathSeparator));
    ProcessBuilder member =
        new ProcessBuilder(
            ShortJvm.command(
                "--enable-native-access=ALL-UNNAMED",
                "-Dmetastore.disk.step=" + STEP,
                "-cp",
                classPath,
                FullDiskTest.class.getName(),
                engine));
    member.environment().putAll(FillingDisk.environment(temp));
    Path output = temp.resolve("output");
    Process running = member.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertTrue(running.waitFor(240, TimeUnit.SECONDS), "still running");
      assertEquals(0, running.exitValue(), () -> tail(output));
    } finally {
      running.destroyForcibly();
    }
  }

  private static String tail(Path output) {
    try (Stream<String> lines = Files.lines(output)) {
      List<String> all = lines.toList();
      return String.join("\n", all.subList(Math.max(0, all.size() - 40), all.size()));
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Runs members on a disk that is full after ever more writes. The argument is their engine. */
  public static void main(String[] args) throws Exception {
    FillingDisk disk = new FillingDisk();
    boolean full = true;
    int writes = 0;
    for (; full; writes += STEP) {
      Path directory = disk.folder().resolve("data-" + writes);
      NodeOptions options = Nodes.withoutPeers(Nodes.options(directory, args[0]));
      disk.limit(writes);
      List<String> written = write(options);
      full = disk.isFull();
      disk.free();
      try (Node node = Nodes.startReady(options)) {
        List<String> found = Nodes.keys(node);
        if (!found.containsAll(written)) {
          throw new AssertionError(written + " written before write " + writes + ", not " + found);
        }
        Nodes.put(node, "after", "x");
      } catch (Exception | Error e) {
        throw new AssertionError("after a disk with room for " + writes + " writes", e);
      }
      FileTrees.delete(directory);
    }
    System.out.println("full after up to " + (writes - STEP) + " writes");
    System.exit(0);
  }

  /** Returns the keys that were written before the disk was full. */
  private static List<String> write(NodeOptions options) throws Exception {
    List<String> written = new ArrayList<>();
    try (Node node = Node.start(options)) {
      for (int i = 0; i < KEYS && !node.terminated().isDone(); i++) {
        Nodes.put(node, "k" + i, i % 2 == 0 ? "v" : LARGE);
        written.add("k" + i);
      }
    } catch (StartException | ExecutionException | IllegalStateException e) {
      System.out.println(written + " written, then " + e);
    }
    return written;
  }
}
