package io.metastore.app.systemd;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Function of the C library that returns a negative number and sets {@code errno} if it fails.
 * Thread-safe.
 *
 * <p>It uses {@code java.lang.foreign} by reflection. The API is the same in Java 21 and later, but
 * in 21 it is a preview, and class files that name it would run on that release only.
 */
final class CFunction {
  /** Types of C, with the names of their constants in {@code ValueLayout}. */
  enum Type {
    JAVA_INT,
    JAVA_LONG,
    /** A pointer. Its argument is a direct {@link ByteBuffer}. */
    ADDRESS
  }

  /** Room for the state that the JDK saves after a call. On Linux that is {@code errno} alone. */
  private static final int STATE_BYTES = 16;

  private final String name;
  private final MethodHandle handle;

  private CFunction(String name, MethodHandle handle) {
    this.name = name;
    this.handle = handle;
  }

  /**
   * Finds a function.
   *
   * @throws IOException if there is none, or the JVM does not allow native calls
   */
  static CFunction of(String name, Type result, Type... parameters) throws IOException {
    try {
      Class<?> linkers = foreign("Linker");
      Object linker = linkers.getMethod("nativeLinker").invoke(null);
      Object library = linkers.getMethod("defaultLookup").invoke(linker);
      Object found = foreign("SymbolLookup").getMethod("find", String.class).invoke(library, name);
      Object address =
          ((Optional<?>) found).orElseThrow(() -> new IOException("the C library has no " + name));
      Class<?> option = foreign("Linker$Option");
      Object options = Array.newInstance(option, 1);
      Object errno = new String[] {"errno"};
      Array.set(
          options, 0, option.getMethod("captureCallState", String[].class).invoke(null, errno));
      Object handle =
          linkers
              .getMethod(
                  "downcallHandle",
                  foreign("MemorySegment"),
                  foreign("FunctionDescriptor"),
                  option.arrayType())
              .invoke(linker, address, descriptor(result, parameters), options);
      return new CFunction(name, (MethodHandle) handle);
    } catch (InvocationTargetException e) {
      throw new IOException("cannot call the C library: " + e.getCause(), e);
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot call the C library: " + e, e);
    }
  }

  private static Object descriptor(Type result, Type... parameters)
      throws ReflectiveOperationException {
    Class<?> layout = foreign("MemoryLayout");
    Object layouts = Array.newInstance(layout, parameters.length);
    for (int i = 0; i < parameters.length; i++) {
      Array.set(layouts, i, layout(parameters[i]));
    }
    return foreign("FunctionDescriptor")
        .getMethod("of", layout, layout.arrayType())
        .invoke(null, layout(result), layouts);
  }

  private static Object layout(Type type) throws ReflectiveOperationException {
    return foreign("ValueLayout").getField(type.name()).get(null);
  }

  private static Class<?> foreign(String name) throws ClassNotFoundException {
    return Class.forName("java.lang.foreign." + name);
  }

  /**
   * Calls the function and returns its result.
   *
   * @throws IOException if the result is negative
   */
  long call(Object... arguments) throws IOException {
    ByteBuffer state = ByteBuffer.allocateDirect(STATE_BYTES).order(ByteOrder.nativeOrder());
    long result;
    try {
      List<Object> all = new ArrayList<>(List.of(segment(state)));
      for (Object argument : arguments) {
        all.add(argument instanceof ByteBuffer buffer ? segment(buffer) : argument);
      }
      result = ((Number) handle.invokeWithArguments(all)).longValue();
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + name, e);
    }
    if (result < 0) {
      throw new IOException(name + " failed with errno " + state.getInt(0));
    }
    return result;
  }

  private static Object segment(ByteBuffer buffer) throws ReflectiveOperationException {
    return foreign("MemorySegment").getMethod("ofBuffer", Buffer.class).invoke(null, buffer);
  }
}
