package io.metastore.vertx;

import io.metastore.api.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Translation of the keys and values of maps into bytes. The first byte says what follows. Classes
 * come from the thread's context class loader. Stateless.
 */
final class ValueCodec {
  private static final byte TEXT = 's';
  private static final byte BUFFER = 'b';
  private static final byte JSON_OBJECT = 'j';
  private static final byte JSON_ARRAY = 'a';

  /** The length of a class's name, that name, and what the object has written. */
  private static final byte CLUSTER_SERIALIZABLE = 'c';

  private static final byte SERIALIZABLE = 'o';

  /** The JDK's values and collections, which run no code that their bytes choose. */
  private static final ObjectInputFilter PLAIN =
      ObjectInputFilter.Config.createFilter(
          "java.lang.*;java.math.*;java.time.**;java.util.*;java.util.concurrent.*;"
              + "java.util.concurrent.atomic.*;java.net.URI;java.sql.Date;java.sql.Timestamp");

  private ValueCodec() {}

  /** Returns the bytes of a key, which are the same for each order of the fields in JSON. */
  static Bytes encodeKey(Object key) {
    boolean json = key.getClass() == JsonObject.class || key.getClass() == JsonArray.class;
    return encode(json ? sorted(key) : key);
  }

  private static Object sorted(Object json) {
    return switch (json) {
      case JsonObject object -> sorted(object.getMap());
      case JsonArray array -> sorted(array.getList());
      case Map<?, ?> fields -> {
        Map<String, @Nullable Object> byName = new TreeMap<>();
        fields.forEach(
            (name, value) -> byName.put(name.toString(), value == null ? null : sorted(value)));
        yield new JsonObject(byName);
      }
      case List<?> items ->
          new JsonArray(items.stream().map(item -> item == null ? null : sorted(item)).toList());
      default -> json;
    };
  }

  /**
   * Returns the bytes of an object.
   *
   * @throws IllegalArgumentException if the object cannot be serialized
   */
  static Bytes encode(Object object) {
    Buffer out = Buffer.buffer();
    switch (Objects.requireNonNull(object, "a map cannot have null as a key or a value")) {
      case String text when text.codePoints().noneMatch(KeyLayout::isLoneSurrogate) ->
          out.appendByte(TEXT).appendString(text);
      case Buffer buffer -> out.appendByte(BUFFER).appendBuffer(buffer);
      case JsonObject json when json.getClass() == JsonObject.class ->
          out.appendByte(JSON_OBJECT).appendBuffer(json.toBuffer());
      case JsonArray json when json.getClass() == JsonArray.class ->
          out.appendByte(JSON_ARRAY).appendBuffer(json.toBuffer());
      case ClusterSerializable own -> {
        Buffer name = Buffer.buffer(own.getClass().getName());
        // A buffer of its own, because an object may write at fixed positions.
        Buffer body = Buffer.buffer();
        own.writeToBuffer(body);
        out.appendByte(CLUSTER_SERIALIZABLE).appendInt(name.length());
        out.appendBuffer(name).appendBuffer(body);
      }
      default -> out.appendByte(SERIALIZABLE).appendBytes(serialize(object));
    }
    return Bytes.copyOf(out.getBytes());
  }

  private static byte[] serialize(Object object) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(object);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "a map cannot store this " + object.getClass().getName() + ": " + e, e);
    }
    return bytes.toByteArray();
  }

  /**
   * Returns a new object.
   *
   * @throws IllegalStateException if the bytes are no object, or its class is missing or filtered
   */
  static Object decode(Bytes bytes) {
    try {
      Buffer all = Buffer.buffer(bytes.toByteArray());
      byte kind = all.getByte(0);
      Buffer body = all.getBuffer(1, all.length());
      return switch (kind) {
        case TEXT -> body.toString();
        case BUFFER -> body;
        case JSON_OBJECT -> new JsonObject(body);
        case JSON_ARRAY -> new JsonArray(body);
        case CLUSTER_SERIALIZABLE -> readClusterSerializable(body);
        case SERIALIZABLE -> readSerializable(body);
        default -> throw new IOException("the cluster manager has not written it");
      };
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      throw new IllegalStateException("an entry of a map cannot be read: " + e, e);
    }
  }

  private static Object readClusterSerializable(Buffer body) throws ReflectiveOperationException {
    int start = Integer.BYTES + body.getInt(0);
    // No code of the class runs before it is known to be a ClusterSerializable.
    ClusterSerializable object =
        Class.forName(body.getString(Integer.BYTES, start), false, loader())
            .asSubclass(ClusterSerializable.class)
            .getConstructor()
            .newInstance();
    object.readFromBuffer(0, body.getBuffer(start, body.length()));
    return object;
  }

  private static Object readSerializable(Buffer body) throws IOException, ClassNotFoundException {
    try (ObjectInputStream in = new ContextObjects(new ByteArrayInputStream(body.getBytes()))) {
      return in.readObject();
    } catch (InvalidClassException e) {
      // The stream has wrapped the explanation of the filter.
      throw e.getCause() instanceof IllegalStateException refusal
          ? new IOException(refusal.getMessage(), e)
          : e;
    }
  }

  /** Returns the loader of the program's classes and resources. */
  static ClassLoader loader() {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    return context != null ? context : ValueCodec.class.getClassLoader();
  }

  /** Reader of objects that also finds the classes of the thread's context class loader. */
  private static final class ContextObjects extends ObjectInputStream {
    ContextObjects(InputStream in) throws IOException {
      super(in);
      // The filter of the JVM can allow further classes, and forbid the plain ones.
      ObjectInputFilter allowed =
          ObjectInputFilter.rejectUndecidedClass(
              ObjectInputFilter.merge(PLAIN, getObjectInputFilter()));
      setObjectInputFilter(info -> explained(allowed.checkInput(info), info.serialClass()));
    }

    private static ObjectInputFilter.Status explained(
        ObjectInputFilter.Status status, @Nullable Class<?> type) {
      if (status == ObjectInputFilter.Status.REJECTED && type != null) {
        throw new IllegalStateException(
            "the class %s is not allowed in maps; if you trust it, add it to -Djdk.serialFilter"
                .formatted(type.getTypeName()));
      }
      return status;
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass type)
        throws IOException, ClassNotFoundException {
      try {
        return Class.forName(type.getName(), false, loader());
      } catch (ClassNotFoundException e) {
        // Primitive types have no loader.
        return super.resolveClass(type);
      }
    }
  }
}
