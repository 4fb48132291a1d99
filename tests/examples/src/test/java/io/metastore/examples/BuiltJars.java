package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Jars of this build, and programs that use them. */
final class BuiltJars {
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  static final String VERSION = System.getProperty("metastore.version", "");

  private BuiltJars() {}

  /** Returns the jar of the module in a folder. */
  static String of(String folder) {
    String name = folder.replaceFirst(".*/", "metastore-");
    return ROOT.resolve(folder + "/target/" + name + "-" + VERSION + ".jar").toString();
  }

  /** Returns the jars of the embedded library and both engines, with those of further modules. */
  static List<String> embeddedWith(String... folders) {
    List<String> jars = new ArrayList<>(libraries("slf4j-api"));
    Stream.concat(
            Stream.of(
                "metastore-api",
                "libraries/embedded",
                "metastore-store-memory",
                "metastore-store-rocksdb",
                "third-party/rocksdbjni"),
            Stream.of(folders))
        .map(BuiltJars::of)
        .forEach(jars::add);
    return jars;
  }

  /** Returns the jars on the tests' class path whose artifact matches a pattern. */
  static List<String> libraries(String pattern) {
    return Stream.of(System.getProperty("java.class.path", "").split(":", -1))
        .filter(jar -> jar.matches(".*/(" + pattern + ")-[^/]*\\.jar"))
        .toList();
  }

  /**
   * Compiles the README's example into a folder, as {@code readme.Main} of the module {@code
   * readme}.
   */
  static void compileReadme(Path folder) throws IOException {
    String example =
        Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(ROOT.resolve("README.md")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    String source =
        """
        package readme;
        import io.metastore.api.*;
        import java.nio.file.Path;
        public class Main {
          public static void main(String[] arguments) {
            try { %s } catch (RuntimeException e) { System.out.println(e.getMessage()); }
          }
        }
        """
            .formatted(example);
    Path main = Files.writeString(folder.resolve("Main.java"), source);
    Path module =
        Files.writeString(
            folder.resolve("module-info.java"), "module readme { requires io.metastore.api; }");
    String[] arguments = {
      "--release=25",
      "-p",
      of("metastore-api"),
      "-d",
      folder.toString(),
      main.toString(),
      module.toString()
    };
    assertEquals(
        0, ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments));
  }
}
