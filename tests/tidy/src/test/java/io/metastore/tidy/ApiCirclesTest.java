package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * No file of metastore-api needs itself through other files, so each can be read after those that
 * it names.
 */
class ApiCirclesTest {
  /**
   * Calls of the manual that return to the type at which they begin: {@code
   * Metastore.embedded(…).open()}, {@code Metastore.remote(…).connect()} and {@code
   * election.join(…).leadership()}.
   */
  private static final Map<String, Set<String>> ROUND_TRIPS =
      Map.of(
          "io.metastore.api.EmbeddedSetup", Set.of("io.metastore.api.Metastore"),
          "io.metastore.api.RemoteSetup", Set.of("io.metastore.api.Metastore"),
          "io.metastore.api.ElectionCandidate", Set.of("io.metastore.api.Election"));

  @Test
  void filesOfTheApiFormNoCircle() throws IOException {
    SourceTree tree = SourceTree.find();
    List<Path> files =
        tree.mainJava().stream()
            .filter(
                file -> file.startsWith("metastore-api") && !file.toString().endsWith("-info.java"))
            .toList();
    assertEquals(Optional.empty(), circle(JavaSource.read(tree.root(), files)));
  }

  @Test
  void circleIsFoundWithAndWithoutImports() {
    List<JavaSource> sources =
        List.of(
            JavaSource.parse(Path.of("A.java"), "package p; class A { B b; }"),
            JavaSource.parse(Path.of("B.java"), "package p; import q.C; class B { C c; }"),
            JavaSource.parse(Path.of("C.java"), "package q; class C { Object a = new p.A(); }"));
    assertEquals(Optional.of(List.of("p.A", "p.B", "q.C", "p.A")), circle(sources));
  }

  private static Optional<List<String>> circle(List<JavaSource> sources) {
    SortedMap<String, SortedSet<String>> uses = new TreeMap<>();
    for (JavaSource source : sources) {
      ClassTree type = (ClassTree) source.unit().getTypeDecls().getFirst();
      String prefix = source.packageName() + ".";
      String name = prefix + type.getSimpleName();
      SortedSet<String> named = names(source, prefix);
      named.remove(name);
      // A sealed type and its cases are one type.
      type.getPermitsClause().forEach(permitted -> named.remove(prefix + permitted));
      named.removeAll(ROUND_TRIPS.getOrDefault(name, Set.of()));
      uses.put(name, named);
    }
    uses.values().forEach(named -> named.retainAll(uses.keySet()));
    return new PackageGraph(uses).cycle();
  }

  /** Returns each name in the code and in the imports. A simple name gets the file's package. */
  private static SortedSet<String> names(JavaSource source, String prefix) {
    SortedSet<String> names = new TreeSet<>();
    new TreeScanner<Void, Void>() {
      @Override
      public Void visitIdentifier(IdentifierTree identifier, Void unused) {
        names.add(prefix + identifier.getName());
        return null;
      }

      @Override
      public Void visitMemberSelect(MemberSelectTree select, Void unused) {
        names.add(select.toString());
        return super.visitMemberSelect(select, null);
      }
    }.scan(source.unit(), null);
    return names;
  }
}
