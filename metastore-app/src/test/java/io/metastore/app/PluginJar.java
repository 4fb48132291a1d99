package io.metastore.app;

import io.metastore.api.storage.StorageEngineProvider;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.spi.ToolProvider;

/** Compiler and packer of plug-ins: modules with one provider of a storage engine. */
public final class PluginJar {
  /** Source of an engine that stores its data like the memory engine, under another name. */
  private static final String PROVIDER =
      """
      package %1$s;

      import io.metastore.api.storage.StorageEngine;
      import io.metastore.api.storage.StorageEngineProvider;
      import io.metastore.api.storage.StorageOptions;
      import java.nio.file.Path;
      import java.util.ServiceLoader;

      public final class Provider implements StorageEngineProvider {
        public Provider() {
          %3$s
        }

        private static StorageEngineProvider memory() {
          return ServiceLoader.load(Provider.class.getModule().getLayer(), StorageEngineProvider.class)
              .stream()
              .filter(provider -> provider.type().getName().contains("memory"))
              .findFirst()
              .orElseThrow()
              .get();
        }

        @Override
        public String name() {
          return "%2$s";
        }

        @Override
        public String version() {
          return "1";
        }

        @Override
        public StorageEngine open(StorageOptions options) {
          return memory().open(options);
        }

        @Override
        public void restore(Path checkpoint, Path directory) {
          memory().restore(checkpoint, directory);
        }
      }
      """;

  private static final String MODULE =
      """
      module %1$s {
        requires io.metastore.api;
        %2$s
        uses io.metastore.api.storage.StorageEngineProvider;
        provides io.metastore.api.storage.StorageEngineProvider with %1$s.Provider;
      }
      """;

  private final Path work;

  /** Creates a packer that uses a folder for temporary files. */
  public PluginJar(Path work) {
    this.work = work;
  }

  /** Creates the jar of a plug-in that works. */
  public void engine(Path jar, String module, String name) throws Exception {
    engine(jar, module, name, "", "");
  }

  /**
   * Creates the jar of a plug-in.
   *
   * @param directive directive for the module descriptor
   * @param constructor statements for the provider's constructor
   */
  public void engine(Path jar, String module, String name, String directive, String constructor)
      throws Exception {
    Path descriptor = write(module, "module-info", MODULE.formatted(module, directive));
    Path provider = write(module, "Provider", PROVIDER.formatted(module, name, constructor));
    // The jars beside it are its libraries.
    Path libraries = Files.createDirectories(jar.getParent());
    String path = apiPath() + (directive.isEmpty() ? "" : File.pathSeparator + libraries);
    pack(jar, module, path, descriptor, provider);
  }

  /** Creates the jar of a plug-in for an older SPI, whose provider has no method {@code name}. */
  public void older(Path jar, String module, String name) throws Exception {
    // Compiled against an interface with the same name but without the method.
    Path api = work.resolve("older-api");
    write(
        "older",
        "StorageEngineProvider",
        "package io.metastore.api.storage; public interface StorageEngineProvider { String id(); }");
    Path sources = work.resolve("sources/older");
    Files.writeString(
        sources.resolve("module-info.java"),
        "module io.metastore.api { exports io.metastore.api.storage; }");
    run(
        "javac",
        "-proc:none",
        "-d",
        api.toString(),
        sources.resolve("module-info.java").toString(),
        sources.resolve("StorageEngineProvider.java").toString());
    String provider =
        """
        package %1$s;

        public final class Provider implements io.metastore.api.storage.StorageEngineProvider {
          @Override
          public String id() {
            return "%2$s";
          }
        }
        """
            .formatted(module, name);
    pack(
        jar,
        module,
        api.toString(),
        write(module, "module-info", MODULE.formatted(module, "")),
        write(module, "Provider", provider));
  }

  /** Changes the classes of a jar, except its descriptor, to require a future version of Java. */
  public void needJavaOfTheFuture(Path jar, String module) throws Exception {
    Path provider = work.resolve("classes").resolve(module).resolve(module + "/Provider.class");
    byte[] bytes = Files.readAllBytes(provider);
    // Major version of the class file.
    bytes[6] = 0x7F;
    Files.write(provider, bytes);
    run(
        "jar",
        "--update",
        "--file=" + jar,
        "-C",
        work.resolve("classes").resolve(module).toString(),
        module + "/Provider.class");
  }

  /** Creates the jar of a JDBC driver that runs a statement where a real one registers itself. */
  void driver(Path jar, String statement) throws Exception {
    pack(
        jar,
        "driver",
        work.toString(),
        write(
            "driver",
            "module-info",
            "module driver { requires java.sql; provides java.sql.Driver with driver.Jdbc; }"),
        write(
            "driver",
            "Jdbc",
            """
            package driver;
            public final class Jdbc {
              static { %s }
              public static java.sql.Driver provider() { throw new UnsupportedOperationException(); }
            }
            """
                .formatted(statement)));
  }

  /** Creates the jar of an empty module. */
  public Path empty(Path jar, String module) throws Exception {
    Path descriptor = write(module, "module-info", "module " + module + " {}");
    pack(jar, module, work.toString(), descriptor);
    return jar;
  }

  /**
   * Creates the jar of a plug-in that requires a module which exists only during the compilation.
   */
  public void lacking(Path jar, String module, String name, String missing) throws Exception {
    Path library = empty(work.resolve(missing + ".jar"), missing);
    Path descriptor =
        write(module, "module-info", MODULE.formatted(module, "requires " + missing + ";"));
    Path provider = write(module, "Provider", PROVIDER.formatted(module, name, ""));
    pack(jar, module, apiPath() + File.pathSeparator + library, descriptor, provider);
  }

  /**
   * Creates the jar of a library that requires a module which exists only during the compilation.
   */
  public void library(Path jar, String module, String missing) throws Exception {
    Path absent = empty(work.resolve(missing + ".jar"), missing);
    String descriptor = "module " + module + " { requires " + missing + "; }";
    pack(jar, module, absent.toString(), write(module, "module-info", descriptor));
  }

  /** Replaces the descriptor of a module's jar by an entry in {@code META-INF/services}. */
  public static void makePlain(Path jar, Class<?> service, String provider) throws IOException {
    try (FileSystem content = FileSystems.newFileSystem(jar)) {
      Files.delete(content.getPath("module-info.class"));
      Path services = Files.createDirectories(content.getPath("META-INF/services"));
      Files.writeString(services.resolve(service.getName()), provider);
    }
  }

  /** Creates a jar without a descriptor that provides a {@link Runnable}. */
  public void plainService(Path jar, String name) throws Exception {
    String task =
        "package " + name + "; public class Task implements Runnable { public void run() {} }";
    Path descriptor = write(name, "module-info", "module " + name + " {}");
    pack(jar, name, work.toString(), descriptor, write(name, "Task", task));
    makePlain(jar, Runnable.class, name + ".Task");
  }

  private Path write(String module, String name, String text) throws IOException {
    Path folder = Files.createDirectories(work.resolve("sources").resolve(module));
    return Files.writeString(folder.resolve(name + ".java"), text);
  }

  private static String apiPath() throws URISyntaxException {
    return Path.of(
            StorageEngineProvider.class.getProtectionDomain().getCodeSource().getLocation().toURI())
        .toString();
  }

  private void pack(Path jar, String module, String modulePath, Path... sources)
      throws IOException {
    Path classes = work.resolve("classes").resolve(module);
    List<String> arguments =
        new ArrayList<>(
            List.of("-proc:none", "--release", "21", "--module-path", modulePath, "-d"));
    arguments.add(classes.toString());
    for (Path source : sources) {
      arguments.add(source.toString());
    }
    run("javac", arguments.toArray(String[]::new));
    Files.createDirectories(Objects.requireNonNull(jar.getParent()));
    run("jar", "--create", "--file=" + jar, "-C", classes.toString(), ".");
  }

  private static void run(String tool, String... arguments) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    int code = ToolProvider.findFirst(tool).orElseThrow().run(out, out, arguments);
    if (code != 0) {
      throw new IllegalStateException(tool + ": " + said);
    }
  }
}
