package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The README's example in JVMs that have trouble with RocksDB's native library. */
@Tag("packages")
final class NativeLibraryIT {
  @TempDir private static Path readme;
  @TempDir private Path folder;

  @BeforeAll
  static void compile() throws IOException {
    BuiltJars.compileReadme(readme);
  }

  @ParameterizedTest
  @CsvSource({
    "-Dos.name=Mac, add io.metastore:metastore-rocksdbjni-macos",
    "-Dos.name=Plan9, no native library of RocksDB for Plan9",
    "-Dos.arch=riscv64, no native library of RocksDB for Linux on riscv64",
    "-Djava.io.tmpdir=missing, it needs 20 MB in missing"
  })
  void aFailureNamesItsRemedy(String option, String remedy) throws Exception {
    assertSaid(remedy, run("java " + option));
  }

  /** This machine cannot load these libraries. That the JVM tries shows that they are found. */
  @ParameterizedTest
  @CsvSource({
    "java -Dos.name=Mac -Dos.arch=aarch64, macos, osx-arm64.*a recent macOS",
    "java -Dos.name=Mac -Dos.arch=x86_64, macos, osx-x86_64.*a recent macOS",
    "ROCKSDB_MUSL_LIBC=true java -Dos.arch=amd64, musl, linux64-musl.*apk add",
    "ROCKSDB_MUSL_LIBC=true java -Dos.arch=aarch64, musl, linux-aarch64-musl.*apk add"
  })
  void theLibraryOfAnotherPlatformIsFound(String java, String platform, String error)
      throws Exception {
    assertSaid("UnsatisfiedLinkError.*" + error, run(java, "third-party/rocksdbjni-" + platform));
  }

  @Test
  void aRelativeTemporaryFolderWorksAndLosesItsOldCopies() throws Exception {
    Path recent = Files.createDirectories(folder.resolve("tmp/metastore-rocksdb1"));
    Path old = Files.createDirectories(folder.resolve("tmp/metastore-rocksdb2"));
    Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    assertSaid("^hello$", run("java -Djava.io.tmpdir=tmp"));
    try (Stream<Path> left = Files.list(folder.resolve("tmp"))) {
      assertEquals(List.of(recent), left.toList());
    }
  }

  private List<String> run(String java, String... modules) throws Exception {
    String path = readme + ":" + String.join(":", BuiltJars.embeddedWith(modules));
    return Program.run(folder, "sh", "-c", java + " -p \"$0\" -m readme/readme.Main", path);
  }

  private static void assertSaid(String pattern, List<String> lines) {
    assertTrue(lines.stream().anyMatch(Pattern.compile(pattern).asPredicate()), lines::toString);
  }
}
