package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tidy.FakeMachine.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The start script in a distribution that another platform has built. */
class LauncherPlatformTest {
  private final Path root;
  private final FakeMachine machine;
  private final Path home;

  LauncherPlatformTest(@TempDir Path folder) throws IOException {
    root = folder;
    machine = new FakeMachine(folder);
    home = machine.distribution("app", SourceTree.find().root());
  }

  private Outcome start(String library, String uname, String java) throws Exception {
    touch(home.resolve("native/librocksdbjnijni-" + library));
    machine.onPath("uname", "echo " + uname.replace(" musl", ""));
    if (uname.endsWith(" musl")) {
      touch(root.resolve("lib/ld-musl-x86_64.so.1"));
    }
    machine.executable(home.resolve("runtime/bin/java"), java);
    return machine.run(home.resolve("bin/metastore").toString(), "version");
  }

  private static void touch(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.createFile(file);
  }

  @ParameterizedTest
  @CsvSource({
    "osx-arm64.jnilib, Linux aarch64, macOS on arm64",
    "osx-x86_64.jnilib, Linux x86_64, macOS on x86-64",
    "linux-aarch64.so, Linux x86_64, Linux with glibc on arm64",
    "linux64.so, Linux aarch64, Linux with glibc on x86-64",
    "linux64.so, Darwin x86_64, Linux with glibc on x86-64",
    "linux64.so, Linux x86_64 musl, Linux with glibc on x86-64"
  })
  void aRuntimeThatCannotRunIsRefusedWithItsPlatform(String library, String uname, String platform)
      throws Exception {
    Outcome outcome = start(library, uname, "echo 'Exec format error' >&2; exit 126");

    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.errors().contains(" is built for " + platform + ", "), outcome::errors);
    assertTrue(outcome.errors().contains("(" + uname.replace("musl", "with musl") + ")"));
  }

  @ParameterizedTest
  @CsvSource({"osx-x86_64.jnilib, Darwin arm64", "linux-aarch64.so, Linux x86_64"})
  void aRuntimeThatAnEmulatorRunsIsUsed(String library, String uname) throws Exception {
    Outcome outcome = start(library, uname, "echo \"$*\"");

    assertEquals("", outcome.errors());
    assertTrue(outcome.output().endsWith("Main version"), outcome::output);
  }

  @ParameterizedTest
  @CsvSource({
    "linux64.so, Linux x86_64",
    "linux-aarch64.so, Linux aarch64",
    "osx-arm64.jnilib, Darwin arm64",
    "osx-x86_64.jnilib, Darwin x86_64"
  })
  void aRuntimeOfThisPlatformIsNotTriedFirst(String library, String uname) throws Exception {
    Outcome outcome = start(library, uname, "echo \"$*\" >>calls");

    assertEquals(0, outcome.exitCode(), outcome::errors);
    assertFalse(Files.readString(root.resolve("calls")).strip().contains("\n"));
  }
}
