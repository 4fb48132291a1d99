package io.metastore.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.ClassReader;

/** The contents of the relocated jars, and of the BOM. */
final class RelocatedJarsIT {
  private static final Path ROOT = Path.of("../..");
  private static final String SERVICES = "META-INF/services/";
  private static final int CONSTANT_CLASS = 7;

  private static final List<Jar> JARS = new ArrayList<>();

  record Jar(String name, ModuleDescriptor module, Map<String, byte[]> files) {
    String shaded() {
      return "io/metastore/" + name + "/shaded/";
    }

    String text(String file) {
      byte[] bytes = files.get(file);
      assertNotNull(bytes, file);
      return new String(bytes, ISO_8859_1);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static List<Jar> jars() throws IOException {
    if (JARS.isEmpty()) {
      JARS.addAll(List.of(read("client"), read("embedded")));
    }
    return JARS;
  }

  private static Jar read(String name) throws IOException {
    Path jar =
        ROOT.resolve(
            "libraries/%s/target/metastore-%s-%s.jar"
                .formatted(name, name, System.getProperty("metastore.version")));
    Map<String, byte[]> files = new HashMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().filter(one -> !one.isDirectory()).toList()) {
        files.put(entry.getName(), zip.getInputStream(entry).readAllBytes());
      }
    }
    return new Jar(name, ModuleFinder.of(jar).findAll().iterator().next().descriptor(), files);
  }

  @ParameterizedTest
  @ValueSource(strings = {"client", "embedded", "backup-s3"})
  void everyUserMayReadTheJar(String name) throws IOException {
    Path jar = Path.of(BuiltJars.of("libraries/" + name));
    assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(jar)));
  }

  @ParameterizedTest
  @MethodSource("jars")
  void nothingHasTheNameOfAnotherJarsFile(Jar jar) {
    String own =
        "(META-INF/services/)?io.metastore.(%s|api).*|metastore-%s-.*|module-info.class"
                .formatted(jar.name(), jar.name())
            + "|META-INF/(MANIFEST.MF|licenses/.*|[\\w-]*(LICENSE|NOTICE)(.txt)?)";
    assertEquals(
        List.of(),
        jar.files().keySet().stream()
            .filter(Pattern.compile(own).asMatchPredicate().negate())
            .toList());
    assertEquals(
        List.of(),
        jar.module().packages().stream()
            .filter(name -> !name.matches("io.metastore.(embedded|\\w+.shaded\\..*)"))
            .toList());
  }

  /** A library that our code has begun to use must be added to the jar, and relocated. */
  @ParameterizedTest
  @MethodSource("jars")
  void ourClassesFindEveryClassThatTheyUse(Jar jar) {
    Pattern ours =
        Pattern.compile(jar.shaded() + "(app|backup|client|core|protocol|raft|tools)/.*class");
    Set<String> used = new TreeSet<>();
    for (String file : jar.files().keySet().stream().filter(ours.asMatchPredicate()).toList()) {
      ClassReader type = new ClassReader(jar.files().get(file));
      char[] buffer = new char[type.getMaxStringLength()];
      for (int i = 1; i < type.getItemCount(); i++) {
        int item = type.getItem(i);
        if (item > 0 && type.readByte(item - 1) == CONSTANT_CLASS) {
          used.add(type.readUTF8(item, buffer));
        }
      }
    }
    assertTrue(used.contains("io/metastore/api/Metastore"), used::toString);
    used.removeIf(name -> jar.files().containsKey(name + ".class"));
    used.removeIf(name -> name.matches("(\\[|javax?/|jdk/|com/sun/|org/slf4j/).*"));
    used.removeIf(name -> name.startsWith("io/metastore/api/"));
    assertEquals(Set.of(), used);
  }

  @ParameterizedTest
  @MethodSource("jars")
  void descriptorAndServiceFilesNameTheSameProviders(Jar jar) {
    assertEquals("io.metastore." + jar.name(), jar.module().name());
    Set<String> provided = new TreeSet<>();
    for (ModuleDescriptor.Provides provides : jar.module().provides()) {
      provided.add(SERVICES + provides.service());
      List<String> listed = jar.text(SERVICES + provides.service()).lines().toList();
      assertTrue(listed.containsAll(provides.providers()), provides::toString);
    }
    for (String file : jar.files().keySet()) {
      // The client and the port choose gRPC's transport themselves.
      if (file.startsWith(SERVICES) && !file.matches(".*grpc.(Server|ManagedChannel)Provider")) {
        assertTrue(provided.contains(file), () -> "the descriptor lacks " + file);
        jar.text(file).lines().forEach(type -> jar.text(type.replace('.', '/') + ".class"));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("jars")
  void systemPropertiesOfTheProgramsNettyAndGrpcDoNotApply(Jar jar) {
    String prefix = jar.shaded().replace('/', '.');
    String netty = jar.text(jar.shaded() + "io/netty/util/ResourceLeakDetector.class");
    assertTrue(netty.contains(prefix + "io.netty.leakDetection.level"));
    String grpc = jar.text(jar.shaded() + "io/grpc/netty/Utils.class");
    assertTrue(grpc.contains(prefix + "io.grpc.netty.useCustomAllocator"));
    String events = jar.text(jar.shaded() + "protocol/NettyEvents.class");
    assertTrue(events.contains(prefix + "io.netty.jfr.enabled"));
  }

  /**
   * The library loads these classes by their names, so the build does not see that they are used.
   */
  @ParameterizedTest
  @MethodSource("jars")
  void onlyAMemberHasTheCodecsForLargeValues(Jar jar) {
    for (String codec :
        List.of(
            "JavaSafeCompressor",
            "HCJavaSafeCompressor",
            "JavaSafeFastDecompressor",
            "JavaSafeSafeDecompressor")) {
      String file = jar.shaded() + "net/jpountz/lz4/LZ4" + codec + ".class";
      assertEquals(jar.name().equals("embedded"), jar.files().containsKey(file), file);
    }
  }

  @ParameterizedTest
  @MethodSource("jars")
  void licencesAndNoticesAreCarried(Jar jar) throws IOException {
    for (String file : List.of("LICENSE", "NOTICE")) {
      String text = Files.readString(ROOT.resolve(file), ISO_8859_1);
      assertTrue(jar.text("META-INF/" + file).contains(text), file);
    }
  }

  /** Otherwise neither our build nor that of a fat jar can unpack the files on macOS or Windows. */
  @ParameterizedTest
  @MethodSource("jars")
  void noTwoNamesDifferOnlyInCase(Jar jar) {
    Map<String, String> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String file : jar.files().keySet()) {
      for (Path path = Path.of(file); path != null; path = path.getParent()) {
        assertEquals(path.toString(), names.computeIfAbsent(path.toString(), name -> name));
      }
    }
  }

  @Test
  void bomListsEveryPublishedJar() throws IOException {
    String bom = Files.readString(ROOT.resolve("libraries/bom/pom.xml"));
    assertTrue(bom.contains("<version>" + System.getProperty("metastore.version") + "<"));
    for (String module : values("module", Files.readString(ROOT.resolve("pom.xml")))) {
      String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
      if (!pom.contains("maven.deploy.skip") && !pom.contains("<packaging>pom")) {
        // The first id is the parent's.
        String id = values("artifactId", pom).get(1);
        assertTrue(values("artifactId", bom).contains(id), id);
      }
    }
  }

  private static List<String> values(String element, String xml) {
    Pattern value = Pattern.compile("<" + element + ">([^<\\s]+)<");
    return value.matcher(xml).results().map(found -> found.group(1)).toList();
  }
}
