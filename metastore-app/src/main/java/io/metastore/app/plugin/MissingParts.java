package io.metastore.app.plugin;

import io.metastore.core.task.Failures;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Causes and remedies for a plug-in that lacks a class or a module. Stateless. */
final class MissingParts {
  private static final Pattern CLASS_NAME = Pattern.compile("[\\p{javaJavaIdentifierPart}./]+");

  private static final String OF_LIBRARY = "add its jar to the plug-in's folder";
  private static final String OF_JDK =
      "use a full JDK: rename the folder runtime of the distribution, and set JAVA_HOME";

  private MissingParts() {}

  /** Explains a failure that a missing class has caused; empty for any other failure. */
  static Optional<String> classIn(Throwable failure) {
    return Failures.chain(failure)
        .filter(e -> e instanceof NoClassDefFoundError || e instanceof ClassNotFoundException)
        .map(e -> String.valueOf(e.getMessage()))
        // Java throws the same error, with a sentence, for a class whose initializer has failed.
        .filter(CLASS_NAME.asMatchPredicate())
        .map(name -> name.replace('/', '.'))
        .findFirst()
        .map(name -> "the plug-in needs the class " + name + "; " + remedy(name));
  }

  /**
   * Names a module that an engine's own descriptor requires in vain. The descriptors of libraries
   * do not count, because they often require more than an engine uses.
   */
  static Optional<String> moduleIn(List<JarContents> jars) {
    List<String> own = jars.stream().flatMap(jar -> jar.moduleName().stream()).toList();
    for (ModuleDescriptor engine : PluginModules.ofEngines(jars)) {
      for (Requires required : engine.requires().stream().sorted().toList()) {
        String name = required.name();
        if (!required.modifiers().contains(Requires.Modifier.STATIC)
            && !own.contains(name)
            && PluginModules.parent().findModule(name).isEmpty()) {
          return Optional.of(
              "Module " + name + " not found, required by " + engine.name() + "; " + remedy(name));
        }
      }
    }
    return Optional.empty();
  }

  private static String remedy(String name) {
    if (name.matches("(java|jdk|sun)\\..*")) {
      return OF_JDK;
    }
    // Both the JDK and libraries have such names.
    return name.matches("(javax|com\\.sun|org\\.w3c)\\..*")
        ? OF_LIBRARY + ", or " + OF_JDK
        : OF_LIBRARY;
  }
}
