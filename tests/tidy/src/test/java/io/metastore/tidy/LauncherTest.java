package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tidy.FakeMachine.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code mvnw} and {@code bin/metastore} on machines with all kinds of Java. */
class LauncherTest {
  private static final String JAVA_THAT_TELLS_ITS_LOCALE =
      """
      [ "$1" != -XshowSettings:properties ] || echo '  java.specification.version = 25' >&2
      echo "$LC_ALL"
      """;

  @TempDir private Path folder;
  private Path sources;
  private FakeMachine machine;

  @BeforeEach
  void makeMachine() throws IOException {
    sources = SourceTree.find().root();
    machine = new FakeMachine(folder);
  }

  @Test
  void aMachineWithoutJavaIsToldWhatToInstall() throws Exception {
    machine.onPath("mvn", "echo must not run");
    Outcome outcome = mvnw();
    assertEquals(1, outcome.exitCode());
    assertEquals("", outcome.output());
    assertTrue(outcome.errors().startsWith("mvnw: no JDK 25 or later found."), outcome::errors);
    assertTrue(outcome.errors().contains("There is no Java in JAVA_HOME"), outcome::errors);
    assertTrue(outcome.errors().contains("Install one"), outcome::errors);
  }

  @Test
  void whatIsTooOldIsListed() throws Exception {
    Path eight = machine.jdk("usr/lib/jvm/eight", "1.8");
    Path older = machine.jdk("opt/older", "21");
    Path runtime = machine.runtime("usr/lib/jvm/runtime", "25");
    machine.set("JAVA_HOME", older.toString());
    Outcome outcome = mvnw();
    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.errors().contains("  JAVA_HOME=" + older + ": Java 21"), outcome::errors);
    assertTrue(outcome.errors().contains("  " + eight + ": Java 8"), outcome::errors);
    assertTrue(
        outcome.errors().contains(runtime + ": Java 25, but without javac"), outcome::errors);
  }

  /**
   * {@code locale} tells what the C library makes of the variables, such as a locale not installed.
   */
  @Test
  void javaGetsAUtf8LocaleEverywhere() throws Exception {
    machine.jdk("usr/lib/jvm/good", "25");
    machine.onPath("mvn", "echo \"$LC_ALL\"");
    assertEquals("C.UTF-8", mvnw().output(), "no program locale");
    machine.onPath("locale", "echo ANSI_X3.4-1968");
    machine.set("LC_ALL", "en_US.UTF-8");
    assertEquals("C.UTF-8", mvnw().output(), "not installed");
    machine.onPath("locale", "echo UTF-8");
    assertEquals("en_US.UTF-8", mvnw().output(), "somebody's choice");
    Path home = machine.distribution("app", sources);
    machine.onPath("locale", "echo ISO-8859-1");
    machine.executable(folder.resolve("usr/lib/jvm/good/bin/java"), JAVA_THAT_TELLS_ITS_LOCALE);
    assertEquals("C.UTF-8", machine.run(home.resolve("bin/metastore").toString()).output());
  }

  @Test
  void theNewestOfTheUsualFoldersIsTaken() throws Exception {
    machine.onPath("mvn", "echo \"$JAVA_HOME $*\"");
    machine.jdk("usr/lib/jvm/a", "25");
    Path newest = machine.jdk("home/.sdkman/candidates/java/b", "26");
    machine.jdk("opt/c", "25");
    assertEquals(newest + " -q verify", mvnw("-q", "verify").output());
  }

  @Test
  void javaHomeAndPathWinOverNewerOnes() throws Exception {
    machine.onPath("mvn", "echo \"$JAVA_HOME\"");
    machine.jdk("usr/lib/jvm/newest", "26");
    Path onPath = machine.jdk("elsewhere/25", "25");
    Files.createSymbolicLink(folder.resolve("path/java"), onPath.resolve("bin/java"));
    assertEquals(onPath.toString(), mvnw().output());
    Path chosen = machine.jdk("elsewhere/26", "26");
    machine.set("JAVA_HOME", chosen.toString());
    assertEquals(chosen.toString(), mvnw().output());
  }

  @Test
  void aJavaHomeThatIsTooOldOrEmptyIsPassedOver() throws Exception {
    machine.onPath("mvn", "echo \"$JAVA_HOME\"");
    Path good = machine.jdk("usr/lib/jvm/good one", "25");
    machine.set("JAVA_HOME", machine.jdk("elsewhere/21", "21").toString());
    assertEquals(good.toString(), mvnw().output());
    machine.set("JAVA_HOME", "/nowhere");
    assertEquals(good.toString(), mvnw().output());
  }

  @Test
  void aJavaThatDoesNotRunIsPassedOver() throws Exception {
    Path broken = machine.jdk("usr/lib/jvm/broken", "25");
    machine.executable(broken.resolve("bin/java"), "exit 126");
    Outcome outcome = mvnw();
    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.errors().contains(broken + ": does not run"), outcome::errors);
  }

  @Test
  void mavensExitCodeIsPassedOn() throws Exception {
    machine.jdk("usr/lib/jvm/good", "25");
    machine.onPath("mvn", "exit 3");
    assertEquals(3, mvnw().exitCode());
  }

  @Test
  void theBundledRuntimeComesFirst() throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    machine.set("JAVA_HOME", machine.jdk("elsewhere/25", "25").toString());
    machine.set("METASTORE_JAVA_OPTS", "-Xmx2g -Da=b");
    Outcome outcome = machine.run(home.resolve("bin/metastore").toString(), "serve", "two words");
    assertEquals(7, outcome.exitCode(), "the exit code is the server's");
    assertTrue(
        outcome.output().startsWith("app/runtime @" + home + "/conf/jvm.options "),
        outcome::output);
    assertTrue(
        outcome.output().contains(" -Xmx2g -Da=b -p " + home + "/lib -m io.metastore.app/"),
        outcome::output);
    assertTrue(outcome.output().endsWith("io.metastore.app.Main serve two words"), outcome::output);
  }

  @Test
  void theStartCacheNeedsAFreeDescriptor() throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    String launcher = home.resolve("bin/metastore").toString();
    String plain = machine.run(launcher).output();
    assertFalse(plain.contains("AOTCache"), plain);
    Files.createFile(Files.createDirectory(home.resolve("cache")).resolve("start.aot"));
    assertEquals(plain, machine.run(launcher).output(), "no /proc");
    Path descriptors = Files.createDirectories(folder.resolve("proc/self/fd"));
    String command = machine.run(launcher).output();
    assertTrue(command.contains(" -XX:AOTCache=" + home + "/cache/start.aot "), command);
    assertTrue(command.contains("warm-up=" + home + "/cache -p /proc/self/fd/7/lib "), command);
    Files.createFile(descriptors.resolve("7"));
    assertEquals(plain, machine.run(launcher).output(), "the caller's descriptor");
  }

  @ParameterizedTest
  @CsvSource({
    "--endpoints=x snapshot save f, snapshot save f",
    "--user get snapshot --key k save f, snapshot save f",
    "--context c bench put, bench put",
    "--password a=b --cert=c get k, get k",
  })
  void flagsOfTheConnectionDoNotChangeTheJvm(String typed, String plain) throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    String launcher = home.resolve("bin/metastore") + " ";
    assertEquals(
        machine
            .run((launcher + plain).split(" "))
            .output()
            .replace("Main " + plain, "Main " + typed),
        machine.run((launcher + typed).split(" ")).output());
  }

  @Test
  void aLinkNamedEtcdStartsThatCommand() throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    Path link = Files.createSymbolicLink(folder.resolve("etcd"), home.resolve("bin/metastore"));
    String command = machine.run(link.toString(), "--name=a").output();
    assertTrue(command.endsWith("Main etcd --name=a"), command);
  }

  @Test
  void largePagesAreAskedForWhereTheMachineGivesThem() throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    String launcher = home.resolve("bin/metastore").toString();
    String option = " -XX:+UseTransparentHugePages ";
    assertFalse(machine.run(launcher).output().contains(option), "no such machine");
    machine.transparentHugePages("always madvise [never]", 2 << 20);
    assertFalse(machine.run(launcher).output().contains(option), "they are off");
    for (int mebibytes : new int[] {32, 512}) {
      machine.transparentHugePages("always [madvise] never", mebibytes << 20);
      assertFalse(machine.run(launcher).output().contains(option), mebibytes + " MiB is too large");
    }
    machine.transparentHugePages("always [madvise] never", 2 << 20);
    machine.set("METASTORE_JAVA_OPTS", "-XX:-UseTransparentHugePages");
    String output = machine.run(launcher).output();
    assertTrue(output.contains(option), output);
    assertTrue(
        output.indexOf(option) < output.indexOf("-XX:-UseTransparentHugePages"),
        "what the operator says comes later and wins");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0::/|memory.max|536870912| -Xmx204m ",
        "0::/a/b|a/b/memory.max|1073741824| -Xmx409m ",
        "0::/outside/the/container|memory.max|1073741824| -Xmx409m ",
        "4:memory:/a|memory/a/memory.limit_in_bytes|536870912| -Xmx204m ",
        "0::/|memory.max|max|''",
        "0::/|memory.max|2684354560|''",
        "4:memory:/|memory/memory.limit_in_bytes|9223372036854771712|''",
      })
  void theHeapFitsIntoASmallContainer(String groups, String file, String limit, String options)
      throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    machine.groupMemory(groups, file, limit);
    Outcome outcome = machine.run(home.resolve("bin/metastore").toString());
    assertTrue(outcome.output().contains(options.isEmpty() ? " -p " : options), outcome::output);
    assertEquals(!options.isEmpty(), outcome.output().contains("-Xmx"), outcome::output);
  }

  /** The limits are those of the process's own group, of its parent, and of the root. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0::/a/b|''|memory.max|max|536870912|max",
        "0::/a/b|''|memory.max|1073741824|536870912|2147483648",
        "0::/a/b|''|memory.max|536870912|1073741824|max",
        "0::/a/b/gone|''|memory.max|max|max|536870912",
        "5:cpu:/;4:memory:/a/b;0::/|memory/|memory.limit_in_bytes|9223372036854771712|536870912|''",
        "4:cpu,memory:/a/b|memory/|memory.limit_in_bytes|536870912|18446744073709551615|1073741824",
      })
  void theSmallestLimitOnThePathOfTheGroupCounts(
      String groups, String root, String file, String own, String parent, String top)
      throws Exception {
    Path home = machine.distribution("app", sources);
    machine.runtime("app/runtime", "25");
    String lines = groups.replace(';', '\n') + "\n";
    machine.groupMemory(lines, root + "a/b/" + file, own);
    machine.groupMemory(lines, root + "a/" + file, parent);
    machine.groupMemory(lines, root + file, top);
    machine.groupMemory(lines, root + "a/other/" + file, "1048576");
    Outcome outcome = machine.run(home.resolve("bin/metastore").toString());
    assertTrue(outcome.output().contains(" -Xmx204m "), outcome::output);
    assertEquals("", outcome.errors());
  }

  /** The test may run as root, who can write everywhere. So it is {@code mkdir} that refuses. */
  @Test
  void aStartCacheThatCannotBeWrittenIsExplained() throws Exception {
    Path home = machine.distribution("app", sources);
    Path script = home.resolve("bin/make-start-cache");
    Files.copy(sources.resolve("bin/make-start-cache"), script);
    Files.writeString(
        machine.runtime("app/runtime", "25").resolve("release"), "JAVA_VERSION=\"25\"\n");
    Files.createDirectories(folder.resolve("proc/self/fd"));
    machine.onPath("rm", "exit 0");
    machine.onPath("mkdir", "echo 'mkdir: Read-only file system' >&2; exit 1");
    Outcome outcome = machine.run(script.toString());
    assertEquals(1, outcome.exitCode());
    assertTrue(
        outcome.errors().startsWith("make-start-cache: cannot create " + home.resolve("cache")),
        outcome::errors);
    assertTrue(outcome.errors().contains("also starts without the cache"), outcome::errors);
  }

  @Test
  void aDistributionRunsOnAnyRuntimeFoundAndThroughLinks() throws Exception {
    Path home = machine.distribution("an app", sources);
    machine.runtime("usr/lib/jvm/runtime", "25");
    Path link = Files.createSymbolicLink(folder.resolve("link"), home.resolve("bin/metastore"));
    Outcome outcome = machine.run(link.toString());
    assertEquals(7, outcome.exitCode(), outcome::errors);
    assertTrue(outcome.output().startsWith("usr/lib/jvm/runtime "), outcome::output);
  }

  @Test
  void aDistributionWithoutAnyJavaSaysSo() throws Exception {
    Path home = machine.distribution("app", sources);
    Outcome outcome = machine.run(home.resolve("bin/metastore").toString());
    assertEquals(1, outcome.exitCode());
    assertTrue(
        outcome.errors().startsWith("metastore: no Java 25 or later found."), outcome::errors);
  }

  @Test
  void aCloneIsBuiltOnceAndAgainAfterAChange() throws Exception {
    Path clone = machine.distribution("clone", sources);
    Files.delete(clone.resolve("lib"));
    Files.writeString(clone.resolve("pom.xml"), "<project>\n<version>1.2</version>\n</project>\n");
    Path target = clone.resolve("metastore-app/target");
    Path source = clone.resolve("a/src/main/java/A.java");
    Files.createDirectories(source.getParent());
    Files.writeString(source, "final class A {}\n");
    machine.executable(clone.resolve("mvnw"), "echo built >> %s/builds".formatted(folder));
    machine.executable(target.resolve("metastore-1.2/bin/metastore"), "echo \"runs $*\"");
    Path archive = Files.createFile(target.resolve("metastore-1.2.tar.gz"));
    Files.setLastModifiedTime(archive, FileTime.from(Instant.EPOCH));
    String launcher = clone.resolve("bin/metastore").toString();

    Outcome first = machine.run(launcher, "serve");
    assertEquals("runs serve", first.output(), first::errors);
    assertTrue(first.errors().startsWith("metastore: building"), first::errors);

    FileTime future = FileTime.from(Instant.now().plusSeconds(60));
    Files.setLastModifiedTime(archive, future);
    Outcome second = machine.run(launcher, "serve");
    assertEquals("runs serve", second.output());
    assertEquals("", second.errors(), "nothing to build");

    Path postponed = Files.createFile(target.resolve("metastore-1.2.cache-postponed"));
    assertTrue(machine.run(launcher).errors().startsWith("metastore: building"), "no start cache");
    Files.delete(postponed);

    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(120)));
    assertTrue(machine.run(launcher).errors().startsWith("metastore: building"));
    assertEquals("built\nbuilt\nbuilt\n", Files.readString(folder.resolve("builds")));
  }

  @Test
  void aBuildThatLeavesTheArchiveAsItIsRunsOnce() throws Exception {
    String launcher = outdatedClone("exit 0", "echo runs");
    assertTrue(machine.run(launcher).errors().startsWith("metastore: building"));
    assertEquals(new Outcome(0, "runs", ""), machine.run(launcher));
  }

  @Test
  void aBuildLeavesTheInputToTheCommand() throws Exception {
    String launcher = outdatedClone("read -r line; exit 0", "read -r line; echo \"got $line\"");
    Outcome outcome = machine.run("/bin/sh", "-c", "echo value | \"$0\" put key", launcher);
    assertEquals("got value", outcome.output(), outcome::errors);
  }

  /** Returns the launcher of a clone whose archive is older than its sources. */
  private String outdatedClone(String build, String program) throws Exception {
    Path clone = machine.distribution("clone", sources);
    Files.delete(clone.resolve("lib"));
    Files.writeString(clone.resolve("pom.xml"), "<version>1.2</version>\n");
    machine.executable(clone.resolve("mvnw"), build);
    Path target = clone.resolve("metastore-app/target");
    machine.executable(target.resolve("metastore-1.2/bin/metastore"), program);
    Path archive = Files.createFile(target.resolve("metastore-1.2.tar.gz"));
    Files.setLastModifiedTime(archive, FileTime.from(Instant.EPOCH));
    return clone.resolve("bin/metastore").toString();
  }

  @Test
  void aFailedBuildEndsTheStart() throws Exception {
    String launcher = outdatedClone("echo the reason; exit 1", "echo runs");
    Outcome outcome = machine.run(launcher);
    assertEquals(1, outcome.exitCode());
    assertEquals("", outcome.output());
    assertTrue(outcome.errors().contains("the reason"), outcome::errors);
    assertTrue(outcome.errors().contains("metastore: the build failed"), outcome::errors);
    assertEquals(outcome, machine.run(launcher), "the next start builds again");
  }

  private Outcome mvnw(String... arguments) throws Exception {
    String[] command = new String[arguments.length + 1];
    command[0] = sources.resolve("mvnw").toString();
    System.arraycopy(arguments, 0, command, 1, arguments.length);
    return machine.run(command);
  }
}
