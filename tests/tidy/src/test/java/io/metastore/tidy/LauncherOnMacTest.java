package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tidy.FakeMachine.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start scripts on a machine with the folders of macOS. */
class LauncherOnMacTest {
  private final Path sources;
  private final Path system;
  private final FakeMachine machine;

  LauncherOnMacTest(@TempDir Path folder) throws IOException {
    sources = SourceTree.find().root();
    system = Files.createDirectories(folder.resolve("System/Library"));
    machine = new FakeMachine(folder);
    machine.onPath("java", "echo 'Unable to locate a Java Runtime.' >&2; exit 1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Library/Java/JavaVirtualMachines/temurin-25.jdk",
        "home/Library/Java/JavaVirtualMachines/openjdk-25",
        "opt/homebrew/opt/openjdk@25/libexec/openjdk.jdk",
        "usr/local/opt/openjdk/libexec/openjdk.jdk"
      })
  void aJdkOfAnInstallerOfAnIdeOrOfHomebrewIsFound(String bundle) throws Exception {
    Path jdk = machine.jdk(bundle + "/Contents/Home", "25");
    machine.onPath("mvn", "echo \"$JAVA_HOME\"");

    assertEquals(jdk.toString(), machine.run(sources.resolve("mvnw").toString()).output());
  }

  @Test
  void onlyMacOsDoesNotTrimTheNativeHeap() throws Exception {
    String launcher = machine.distribution("app", sources).resolve("bin/metastore").toString();
    machine.runtime("app/runtime", "25");
    String option = " -XX:TrimNativeHeapInterval=0 ";

    assertTrue(machine.run(launcher).output().contains(option));
    Files.delete(system);
    assertFalse(machine.run(launcher).output().contains(option));
  }

  @Test
  void noStartCacheIsMade() throws Exception {
    Path script = machine.distribution("app", sources).resolve("bin/make-start-cache");
    Files.copy(sources.resolve("bin/make-start-cache"), script);
    Files.writeString(
        machine.runtime("app/runtime", "25").resolve("release"), "JAVA_VERSION=\"25\"\n");

    assertEquals(
        new Outcome(0, "", "make-start-cache: nothing done: the cache needs Linux's /proc."),
        machine.run(script.toString()));
  }
}
