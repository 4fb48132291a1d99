package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tidy.FakeMachine.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when {@code bin/metastore} asks for the memory limit, and what it does with the answer. */
final class LauncherMemoryTest {
  private static final String JAVA =
      """
      case $* in
        *-Dmetastore.print-memory-limit=true*) echo "$*" >asked; echo "$ANSWER" ;;
        *) echo "malloc=$MALLOC_ARENA_MAX/$MALLOC_MMAP_THRESHOLD_ $*" ;;
      esac
      """;
  private static final String HEAP_OF_5_GIB = " -Xmx2048m ";

  @TempDir private Path folder;
  private FakeMachine machine;
  private Path home;

  @BeforeEach
  void makeMachine() throws IOException {
    machine = new FakeMachine(folder);
    home = machine.distribution("app", SourceTree.find().root());
    machine.executable(home.resolve("runtime/bin/java"), JAVA);
    machine.set("ANSWER", Long.toString(5L << 30));
    Files.writeString(folder.resolve("set.yaml"), "name: a\r\n\"memory-limit\": 5GiB");
    Files.writeString(folder.resolve("wide.yaml"), "memory-limit: 5G\n", StandardCharsets.UTF_16);
    Files.writeString(folder.resolve("unset.yaml"), "name: a\n  # memory-limit: 5GiB\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--memory-limit=5GiB",
        "serve -memory-limit 5GiB",
        "serve --config-file set.yaml",
        "--config-file=unset.yaml --config-file=set.yaml",
        "--config-file wide.yaml"
      })
  void theHeapFollowsAFlagOrAFile(String arguments) throws Exception {
    String output = run(arguments).output();
    assertTrue(output.contains(HEAP_OF_5_GIB), output);
    assertTrue(output.endsWith(".Main " + arguments), output);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "METASTORE_MEMORY_LIMIT",
        "ETCD_MEMORY_LIMIT",
        "METASTORE_CONFIG_FILE",
        "ETCD_CONFIG_FILE"
      })
  void theHeapFollowsAVariable(String variable) throws Exception {
    machine.set(variable, variable.endsWith("FILE") ? "set.yaml" : "5GiB");
    assertTrue(run("serve").output().contains(HEAP_OF_5_GIB));
  }

  @ParameterizedTest
  @ValueSource(strings = {"serve", "--config-file unset.yaml", "engines --config-file set.yaml"})
  void otherStartsNeedOneJvmOnly(String arguments) throws Exception {
    assertFalse(run(arguments).output().contains("-Xmx"));
    assertFalse(Files.exists(folder.resolve("asked")));
  }

  @Test
  void theServerIsLeftToReportAWrongValue() throws Exception {
    machine.set("ANSWER", "");
    Outcome outcome = run("--memory-limit=much");
    assertFalse(outcome.output().contains("-Xmx"), outcome::output);
    assertTrue(outcome.output().endsWith("--memory-limit=much"), outcome::output);
  }

  @Test
  void aFileThatCanBeReadOnlyOnceIsLeftToTheServer() throws Exception {
    assertTrue(run("--memory-limit=5GiB --config-file=/dev/stdin").output().endsWith("/dev/stdin"));
    assertTrue(Files.readString(folder.resolve("asked")).strip().endsWith(" --config-file="));
  }

  @Test
  void theOperatorsOptionsComeLaterAndWin() throws Exception {
    machine.set("METASTORE_JAVA_OPTS", "-Xmx3g");
    assertTrue(run("--memory-limit=5GiB").output().contains(HEAP_OF_5_GIB + "-Xmx3g "));
  }

  @Test
  void onlyASmallerContainerLowersTheLimit() throws Exception {
    machine.groupMemory("0::/", "memory.max", Long.toString(6L << 30));
    Outcome fitting = run("--memory-limit=5GiB");
    assertTrue(fitting.output().contains(HEAP_OF_5_GIB), fitting::output);
    assertEquals("", fitting.errors());

    machine.groupMemory("0::/", "memory.max", Long.toString(4L << 30));
    Outcome lowered = run("--memory-limit=5GiB");
    assertTrue(lowered.output().contains(" -Xmx1638m "), lowered::output);
    assertTrue(lowered.errors().endsWith("container's limit; using 4096MiB"), lowered::errors);
  }

  @ParameterizedTest
  @CsvSource({
    "384,64,max,'',4",
    "1024,64,max,'',10",
    "2048,64,max,'',''",
    "384,3,max,'',''",
    "384,64,150000,'',''",
    "384,64,450000,'',4",
    "384,2,max,-XX:ActiveProcessorCount=64 -Da=1,4",
    "384,64,max,-XX:ActiveProcessorCount=1,''",
  })
  void aSmallLimitLowersTheProcessorsAndNeverRaisesThem(
      long limitMib, int processors, String quota, String options, String used) throws Exception {
    machine.set("ANSWER", Long.toString(limitMib << 20));
    machine.set("JAVA_TOOL_OPTIONS", options);
    machine.onPath("nproc", "echo " + processors);
    machine.groupMemory("0::/a/b", "a/cpu.max", quota + " 100000");
    Outcome outcome = run("--memory-limit=" + limitMib + "MiB");
    assertEquals(used, usedProcessors(outcome), outcome::output);
    assertEquals("", outcome.errors());
  }

  @ParameterizedTest
  @CsvSource({"-1,4", "200000,''"})
  void theQuotaOfAControlGroupOfVersion1Counts(String quota, String used) throws Exception {
    machine.set("ANSWER", Long.toString(384L << 20));
    machine.onPath("nproc", "echo 64");
    machine.groupMemory("3:cpu,cpuacct:/", "cpu/cpu.cfs_quota_us", quota);
    machine.groupMemory("3:cpu,cpuacct:/", "cpu/cpu.cfs_period_us", "100000");
    assertEquals(used, usedProcessors(run("--memory-limit=384MiB")));
  }

  @Test
  void onlyASmallLimitMakesMallocReturnFreedMemory() throws Exception {
    assertTrue(run("serve").output().startsWith("malloc=/ "));
    assertTrue(run("--memory-limit=5GiB").output().startsWith("malloc=/ "));
    machine.groupMemory("0::/", "memory.max", Long.toString(512L << 20));
    assertTrue(run("serve").output().startsWith("malloc=5/131072 "));
    machine.set("MALLOC_ARENA_MAX", "1");
    assertTrue(run("serve").output().startsWith("malloc=1/131072 "));
  }

  @Test
  void aContainerBelowTheSmallestLimitStartsWithAWarning() throws Exception {
    machine.groupMemory("0::/", "memory.max", Long.toString(256L << 20));
    Outcome outcome = run("serve");
    assertTrue(outcome.output().contains(" -Xmx102m "), outcome::output);
    assertTrue(outcome.errors().contains("limit of 256MiB may be exceeded"), outcome::errors);
  }

  /** Returns the number of processors on the JVM's command line; empty if it has none. */
  private static String usedProcessors(Outcome outcome) {
    return outcome.output().replaceFirst("(?:.*ActiveProcessorCount=(\\d+))?.*", "$1");
  }

  private Outcome run(String arguments) throws IOException, InterruptedException {
    Stream<String> launcher = Stream.of(home.resolve("bin/metastore").toString());
    return machine.run(
        Stream.concat(launcher, Stream.of(arguments.split(" "))).toArray(String[]::new));
  }
}
