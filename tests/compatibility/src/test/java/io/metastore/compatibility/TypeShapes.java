package io.metastore.compatibility;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExportsTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Shapes of the public types: the components of each record, the constants of each enum, and the
 * subtypes of each sealed type (ADR 76). They are read from the sources, so no module needs to be
 * on the class path, and generated classes are left out.
 */
final class TypeShapes {
  /** Name of the file with the shapes, in the folder of a release. */
  static final String FILE = "shapes.txt";

  private static final Pattern MODULE =
      Pattern.compile("<module>(?!third-party/|tests/)(.+)</module>");

  private TypeShapes() {}

  /** Returns a line for each type of a source tree, such as {@code a.Point record x y}. */
  static List<String> lines(Path root) throws IOException {
    return of(root).entrySet().stream().map(type -> type.getKey() + " " + type.getValue()).toList();
  }

  /** Returns a sentence for each recorded line that a source tree no longer matches. */
  static List<String> changes(List<String> recorded, Path root) throws IOException {
    SortedMap<String, String> present = of(root);
    List<String> changes = new ArrayList<>();
    for (String line : recorded) {
      String[] nameAndShape = line.split(" ", 2);
      String shape = present.getOrDefault(nameAndShape[0], "gone");
      if (!shape.equals(nameAndShape[1])) {
        changes.add("%s was '%s', and is '%s'".formatted(nameAndShape[0], nameAndShape[1], shape));
      }
    }
    return changes;
  }

  private static SortedMap<String, String> of(Path root) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (var module :
        MODULE.matcher(Files.readString(root.resolve("pom.xml"))).results().toList()) {
      sources.addAll(exportedSources(root.resolve(module.group(1))));
    }
    SortedMap<String, String> shapes = new TreeMap<>();
    for (CompilationUnitTree file : parse(sources)) {
      for (ClassTree type : only(ClassTree.class, file.getTypeDecls()).toList()) {
        if (has(type, Modifier.PUBLIC)) {
          add(shapes, String.valueOf(file.getPackageName()), type, file);
        }
      }
    }
    return shapes;
  }

  /** A module without a descriptor, such as the Spring starter, exports all its packages. */
  private static List<Path> exportedSources(Path module) throws IOException {
    Path descriptor = module.resolve("src/main/java/module-info.java");
    boolean exportsAll = !Files.exists(descriptor);
    List<Path> packages = exportsAll ? List.of() : exportedFolders(descriptor);
    List<Path> sources = new ArrayList<>();
    for (Path folder :
        List.of(module.resolve("src/main/java"), module.resolve("src/deprecated/java"))) {
      if (Files.exists(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          files
              .filter(file -> file.toString().endsWith(".java"))
              .filter(file -> exportsAll || packages.contains(folder.relativize(file.getParent())))
              .forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static List<Path> exportedFolders(Path descriptor) throws IOException {
    CompilationUnitTree file = parse(List.of(descriptor)).iterator().next();
    return only(ExportsTree.class, file.getModule().getDirectives())
        .filter(export -> export.getModuleNames() == null)
        .map(export -> Path.of(export.getPackageName().toString().replace('.', '/')))
        .toList();
  }

  private static Iterable<? extends CompilationUnitTree> parse(List<Path> sources)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      return ((JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, units))
          .parse();
    }
  }

  private static void add(
      SortedMap<String, String> shapes, String owner, ClassTree type, CompilationUnitTree file) {
    String name = owner + "." + type.getSimpleName();
    if (type.getKind() == Tree.Kind.RECORD) {
      shapes.put(name, shape("record", components(type)));
    } else if (type.getKind() == Tree.Kind.ENUM) {
      shapes.put(name, shape("enum", constants(type)));
    } else if (has(type, Modifier.SEALED)) {
      shapes.put(name, shape("sealed", subtypes(type, file).sorted()));
    }
    boolean allPublic =
        Set.of(Tree.Kind.INTERFACE, Tree.Kind.ANNOTATION_TYPE).contains(type.getKind());
    only(ClassTree.class, type.getMembers())
        .filter(
            nested -> allPublic || has(nested, Modifier.PUBLIC) || has(nested, Modifier.PROTECTED))
        .forEach(nested -> add(shapes, name, nested, file));
  }

  private static String shape(String kind, Stream<String> parts) {
    return String.join(" ", Stream.concat(Stream.of(kind), parts).toList());
  }

  private static Stream<String> components(ClassTree type) {
    return only(VariableTree.class, type.getMembers())
        .filter(field -> !field.getModifiers().getFlags().contains(Modifier.STATIC))
        .map(field -> field.getName().toString());
  }

  /** The parser shows a constant as a field whose value is a new instance of the enum. */
  private static Stream<String> constants(ClassTree type) {
    return only(VariableTree.class, type.getMembers())
        .filter(
            field ->
                field.getInitializer() instanceof NewClassTree created
                    && names(created.getIdentifier(), type))
        .map(field -> field.getName().toString());
  }

  /** Without a permits clause, the subtypes are those in the same file. */
  private static Stream<String> subtypes(ClassTree type, CompilationUnitTree file) {
    if (!type.getPermitsClause().isEmpty()) {
      return type.getPermitsClause().stream().map(TypeShapes::simpleName);
    }
    return withNested(file.getTypeDecls())
        .filter(other -> parents(other).anyMatch(parent -> names(parent, type)))
        .map(other -> other.getSimpleName().toString());
  }

  private static Stream<Tree> parents(ClassTree type) {
    return Stream.concat(
        Stream.ofNullable(type.getExtendsClause()), type.getImplementsClause().stream());
  }

  private static Stream<ClassTree> withNested(List<? extends Tree> trees) {
    return only(ClassTree.class, trees)
        .flatMap(type -> Stream.concat(Stream.of(type), withNested(type.getMembers())));
  }

  private static boolean names(Tree reference, ClassTree type) {
    return type.getSimpleName().contentEquals(simpleName(reference));
  }

  private static String simpleName(Tree reference) {
    return reference.toString().replaceFirst("<.*", "").replaceFirst(".*\\.", "");
  }

  private static boolean has(ClassTree type, Modifier modifier) {
    return type.getModifiers().getFlags().contains(modifier);
  }

  private static <T> Stream<T> only(Class<T> kind, List<? extends Tree> trees) {
    return trees.stream().filter(kind::isInstance).map(kind::cast);
  }
}
