package io.metastore.raft.simulation;

import io.metastore.raft.paths.SpecialPaths;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Loader of a second copy of the product's classes, {@linkplain Rewriting rewritten} for the
 * simulation. The types of a simulation exist in this copy only, so a test gets it as a function.
 */
final class SimulatedClasses extends ClassLoader {
  private static final String PRODUCT = "io.metastore.";
  private static final String SIMULATION = "io.metastore.raft.simulation.";
  private static final String MESSAGES = "io.metastore.core.message.";

  /** Waits only on a full heap, which is not simulated. */
  private static final String TASK_ERRORS = "io.metastore.api.host.TaskErrors";

  private final SpecialPaths paths;
  private final List<Planted> planted;

  /** Creates a loader that plants faults into the product's classes. */
  SimulatedClasses(Planted... planted) {
    this(SpecialPaths.NONE, planted);
  }

  /** Creates a loader whose classes also record which special paths they enter. */
  SimulatedClasses(SpecialPaths paths, Planted... planted) {
    super("simulation", SimulatedClasses.class.getClassLoader());
    this.paths = paths;
    this.planted = List.of(planted);
  }

  /**
   * Returns the simulation: a function from a seed to the description of the violated invariant,
   * which is empty if all hold.
   */
  @SuppressWarnings("unchecked")
  LongFunction<String> simulation() {
    try {
      return (LongFunction<String>)
          loadClass(SIMULATION + "Simulation").getDeclaredConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PRODUCT)) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded != null ? loaded : define(name);
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] original = paths.marked(name, in.readAllBytes());
      boolean isProduct = !name.startsWith(SIMULATION) && !name.startsWith(MESSAGES);
      byte[] bytes =
          isProduct && !name.equals(TASK_ERRORS) ? Rewriting.rewrite(original, planted) : original;
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
