package io.metastore.app.port;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import java.lang.reflect.Method;

/**
 * Means of sending what gRPC has queued for a connection, as an attribute of its calls. Any thread
 * may run it, any number of times.
 *
 * <p>grpc-java cuts a message into frames while it is written, but sends none of them before the
 * message ends, and has no public method for that. So this class calls two methods that are not
 * public (ADR 57). LargeRepliesIT fails if a release of grpc-java changes them.
 */
public final class WriteQueueFlush {
  /** Key of the attribute. */
  public static final Attributes.Key<Runnable> KEY = Attributes.Key.create("write-queue-flush");

  private WriteQueueFlush() {}

  /** Returns the attribute of a connection. */
  static Runnable of(GrpcHttp2ConnectionHandler connection) {
    return () -> call(call(connection, "getWriteQueue"), "scheduleFlush");
  }

  /** Calls a method by name. That happens once for each MiB, so the look-up is not cached. */
  private static Object call(Object target, String name) {
    try {
      Method method = target.getClass().getDeclaredMethod(name);
      method.setAccessible(true);
      return method.invoke(target);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot call " + name + " of grpc-java; use the version that MetaStore depends on", e);
    }
  }
}
