package io.metastore.app.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.app.PluginJar;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.raft.options.StartException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class PluginsTest {
  @TempDir private Path work;
  @TempDir private Path plugins;
  private PluginJar jars;

  @BeforeEach
  void setUp() {
    jars = new PluginJar(work);
  }

  private StorageEngines installed() throws StartException {
    return installed(plugins);
  }

  private static StorageEngines installed(Path folder) throws StartException {
    try {
      return StorageEngines.installed(
          ServerConfig.of(Map.of("plugins-dir", List.of(folder.toString())), Map.of()));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Returns the warning about the only broken plug-in, without the name of its folder. */
  private String warning(String folder) throws StartException {
    List<String> warnings = installed().warnings();
    assertEquals(1, warnings.size(), warnings::toString);
    String line = warnings.getFirst();
    String start = "plug-in " + plugins.resolve(folder) + " is ignored: ";
    assertTrue(line.startsWith(start), line);
    assertEquals(1, line.lines().count(), line);
    return line.substring(start.length());
  }

  private void addGood() throws Exception {
    jars.engine(plugins.resolve("good/good.jar"), "good", "tape");
  }

  private void assertGoodWorks() throws StartException {
    assertEquals("tape", installed().named("tape", "").name());
    assertEquals("memory", installed().named("memory", "").name());
  }

  @Test
  void engineOfAPluginIsFoundBesideThoseOfTheServer() throws Exception {
    addGood();
    assertGoodWorks();
    assertEquals(List.of(), installed().warnings());
    StartException e =
        assertThrows(StartException.class, () -> installed().named("disk", "--storage=disk"));
    assertEquals(
        "--storage=disk: there is no such storage engine; installed: memory (built in), rocksdb"
            + " (built in), tape (plug-in "
            + plugins.resolve("good")
            + ")",
        e.getMessage());
  }

  @Test
  void corruptJarIsNamedAndLeavesTheOthersAlone() throws Exception {
    addGood();
    Path jar = Files.createDirectory(plugins.resolve("bad")).resolve("bad.jar");
    Files.writeString(jar, "no zip");
    assertTrue(warning("bad").contains("bad.jar"), warning("bad"));
    assertGoodWorks();
  }

  @Test
  void folderWithoutAnEngineIsNamed() throws Exception {
    addGood();
    jars.empty(plugins.resolve("bad/bad.jar"), "bad");
    assertEquals("no module in it provides a storage engine", warning("bad"));
    Files.delete(plugins.resolve("bad/bad.jar"));
    Files.writeString(plugins.resolve("bad/readme.txt"), "text");
    assertEquals("no module in it provides a storage engine", warning("bad"));
    assertGoodWorks();
  }

  @Test
  void missingDependencyIsNamed() throws Exception {
    addGood();
    jars.lacking(plugins.resolve("bad/bad.jar"), "bad", "disk", "some.library");
    assertEquals(
        "Module some.library not found, required by bad; add its jar to the plug-in's folder",
        warning("bad"));
    assertGoodWorks();
    jars.empty(plugins.resolve("bad/library.jar"), "some.library");
    assertEquals(List.of(), installed().warnings());
  }

  @Test
  void libraryMayRequireAModuleThatIsMissing() throws Exception {
    jars.engine(plugins.resolve("good/good.jar"), "good", "tape");
    jars.library(plugins.resolve("good/library.jar"), "library", "absent.module");
    assertEquals(List.of(), installed().warnings());
    assertGoodWorks();
  }

  @Test
  void twoVersionsOfAJarAreNamed() throws Exception {
    jars.engine(plugins.resolve("bad/bad-1.jar"), "bad", "disk");
    Files.copy(plugins.resolve("bad/bad-1.jar"), plugins.resolve("bad/bad-2.jar"));
    assertEquals(
        "bad-1.jar and bad-2.jar are two versions of one library; remove one of them",
        warning("bad"));
  }

  @Test
  void contextLoaderHasThePluginsResourcesAndServicesAndTheServersEngines() throws Exception {
    String check =
        """
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        java.util.Objects.requireNonNull(context.getResource("good/Provider.class"), "resource");
        String found = ServiceLoader.load(StorageEngineProvider.class).stream()
            .map(provider -> provider.type().getName()).toList().toString();
        if (!found.contains("good.") || !found.contains("memory")) throw new IllegalStateException(found);
        """;
    jars.engine(plugins.resolve("good/good.jar"), "good", "tape", "", check);
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    assertEquals(List.of(), installed().warnings());
    assertEquals(before, Thread.currentThread().getContextClassLoader());
  }

  @Test
  void providerThatThrowsIsNamedWithWhatItThrew() throws Exception {
    addGood();
    jars.engine(
        plugins.resolve("bad/bad.jar"),
        "bad",
        "disk",
        "",
        "if (true) throw new IllegalStateException(\"no tape drive\");");
    assertTrue(
        warning("bad").endsWith(": java.lang.IllegalStateException: no tape drive"),
        warning("bad"));
    assertGoodWorks();
  }

  @Test
  void wrongNameIsRefused() throws Exception {
    jars.engine(plugins.resolve("bad/bad.jar"), "bad", "Disk 1");
    assertEquals(
        "its provider fails: an engine's name is lower-case letters, digits and hyphens, not"
            + " \"Disk 1\"",
        warning("bad"));
  }

  @Test
  void nameThatIsTakenStaysWithWhoHasIt() throws Exception {
    addGood();
    jars.engine(plugins.resolve("later/later.jar"), "later", "tape");
    assertEquals(
        "there is already a storage engine tape (plug-in " + plugins.resolve("good") + ")",
        warning("later"));
    jars.engine(plugins.resolve("later/later.jar"), "later", "memory");
    assertEquals("there is already a storage engine memory (built in)", warning("later"));
    assertGoodWorks();
  }

  @Test
  void engineOfAnOlderSpiIsNamed() throws Exception {
    addGood();
    jars.older(plugins.resolve("bad/bad.jar"), "bad", "disk");
    assertTrue(warning("bad").contains("AbstractMethodError"), warning("bad"));
    assertTrue(warning("bad").contains("name()"), warning("bad"));
    assertGoodWorks();
  }

  @Test
  void engineForALaterJavaIsNamed() throws Exception {
    addGood();
    jars.engine(plugins.resolve("bad/bad.jar"), "bad", "disk");
    jars.needJavaOfTheFuture(plugins.resolve("bad/bad.jar"), "bad");
    assertTrue(
        warning("bad").contains("compiled by a more recent version of the Java Runtime"),
        warning("bad"));
    assertGoodWorks();
  }

  @Test
  void brokenEngineOnTheModulePathLeavesTheOthersAlone() throws Exception {
    Path services = Files.createDirectories(work.resolve("path/META-INF/services"));
    Files.writeString(services.resolve(StorageEngineProvider.class.getName()), "no.such.Provider");
    addGood();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {work.resolve("path").toUri().toURL()}, before)) {
      thread.setContextClassLoader(loader);
      List<String> warnings = installed().warnings();
      assertEquals(1, warnings.size(), warnings::toString);
      assertTrue(
          warnings.getFirst().startsWith("a storage engine on the module path is ignored: "),
          warnings::toString);
      assertTrue(warnings.getFirst().contains("no.such.Provider"), warnings::toString);
      assertGoodWorks();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @Test
  void copiesOfTheApiAndTheLoggingAreLeftOut() throws Exception {
    addGood();
    jars.empty(plugins.resolve("good/api.jar"), "io.metastore.api");
    jars.empty(plugins.resolve("good/logging.jar"), "org.slf4j");
    assertEquals(List.of(), installed().warnings());
    assertGoodWorks();
  }

  @Test
  void folderThatWasAskedForMustExist() {
    Path missing = plugins.resolve("x");
    StartException e = assertThrows(StartException.class, () -> installed(missing));
    assertEquals("--plugins-dir=" + missing + ": there is no such folder", e.getMessage());
  }
}
