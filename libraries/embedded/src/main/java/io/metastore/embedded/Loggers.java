package io.metastore.embedded;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/**
 * Source of all loggers in this jar: the build puts it in the place of SLF4J's {@code
 * LoggerFactory}. It lowers the levels of Ratis, which logs each of its settings, and warns of
 * events that MetaStore handles and logs itself. Errors stay errors.
 */
public final class Loggers {
  private static final String RATIS = "io.metastore.embedded.shaded.org.apache.ratis.";

  private Loggers() {}

  /** Returns the factory of the program's logging library. */
  public static ILoggerFactory getILoggerFactory() {
    try {
      // The build would replace the name of that class here too.
      Class<?> real = Class.forName(Logger.class.getName() + "Factory");
      return (ILoggerFactory) real.getMethod("getILoggerFactory").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("SLF4J has failed to start", e);
    }
  }

  /** Returns the logger with the name of a class. */
  public static Logger getLogger(Class<?> type) {
    return getLogger(type.getName());
  }

  /** Returns the logger with a name. */
  public static Logger getLogger(String name) {
    Logger logger = getILoggerFactory().getLogger(name);
    // A proxy, because the base classes for loggers differ between SLF4J 1.7 and 2.
    return name.startsWith(RATIS)
        ? (Logger)
            Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, new Lowered(logger))
        : logger;
  }

  /** Turns WARN and INFO into DEBUG, and DEBUG into TRACE. */
  private record Lowered(Logger logger) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      return switch (method.getName()) {
        case "isWarnEnabled", "isInfoEnabled" -> logger.isDebugEnabled();
        case "isDebugEnabled", "isTraceEnabled" -> logger.isTraceEnabled();
        case "warn", "info" ->
            logger.isDebugEnabled() ? call(as("debug", method), arguments) : null;
        case "debug", "trace" ->
            logger.isTraceEnabled() ? call(as("trace", method), arguments) : null;
        default -> call(method, arguments);
      };
    }

    private static Method as(String level, Method method) throws NoSuchMethodException {
      return Logger.class.getMethod(level, method.getParameterTypes());
    }

    private @Nullable Object call(Method method, Object @Nullable [] arguments) throws Throwable {
      try {
        return method.invoke(logger, arguments);
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
    }
  }
}
