package io.metastore.tidy;

import com.sun.source.tree.MemberSelectTree;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Packages of the project and the packages that their code names, by imports and by qualified
 * names.
 *
 * @param uses the packages that each package uses, itself left out
 */
record PackageGraph(SortedMap<String, SortedSet<String>> uses) {

  /** The graph of some sources; other packages are left out. */
  static PackageGraph of(Collection<JavaSource> sources) {
    SortedMap<String, SortedSet<String>> uses = new TreeMap<>();
    sources.forEach(source -> uses.put(source.packageName(), new TreeSet<>()));
    Set<String> known = Set.copyOf(uses.keySet());
    for (JavaSource source : sources) {
      // Descriptions link to whatever a reader may want to see next.
      if (!source.path().endsWith("package-info.java") && !source.packageName().isEmpty()) {
        uses.get(source.packageName()).addAll(used(source, known));
      }
    }
    uses.remove("");
    return new PackageGraph(uses);
  }

  private static Set<String> used(JavaSource source, Set<String> known) {
    Set<String> used = new TreeSet<>();
    new TreeScanner<Void, Void>() {
      @Override
      public Void visitMemberSelect(MemberSelectTree select, Void unused) {
        String owner = select.getExpression().toString();
        // A package's own name is a selection too, of one package from another.
        boolean type = Character.isUpperCase(select.getIdentifier().charAt(0));
        if (type && known.contains(owner) && !owner.equals(source.packageName())) {
          used.add(owner);
        }
        return super.visitMemberSelect(select, null);
      }
    }.scan(source.unit(), null);
    return used;
  }

  /** A way from a package through others back to it, if there is one. */
  Optional<List<String>> cycle() {
    Set<String> done = new TreeSet<>();
    for (String start : uses.keySet()) {
      Optional<List<String>> cycle = cycle(start, new ArrayList<>(), done);
      if (cycle.isPresent()) {
        return cycle;
      }
    }
    return Optional.empty();
  }

  private Optional<List<String>> cycle(String at, List<String> way, Set<String> done) {
    int before = way.indexOf(at);
    if (before >= 0) {
      List<String> cycle = new ArrayList<>(way.subList(before, way.size()));
      cycle.add(at);
      return Optional.of(cycle);
    }
    if (done.contains(at)) {
      return Optional.empty();
    }
    way.add(at);
    for (String next : uses.get(at)) {
      Optional<List<String>> cycle = cycle(next, way, done);
      if (cycle.isPresent()) {
        return cycle;
      }
    }
    way.removeLast();
    done.add(at);
    return Optional.empty();
  }
}
