package io.metastore.spring.json;

import io.metastore.api.Codec;
import java.lang.reflect.Type;
import java.util.function.Function;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Codecs that store values as JSON, with the settings and modules of the application's Jackson. The
 * starter provides this bean if the application has a mapper of Jackson 2 or 3. Thread-safe.
 *
 * <pre>{@code
 * TypedKeys<Job> jobs = store.typed("jobs/", json.of(Job.class));
 * }</pre>
 */
public final class JsonCodecs {
  private final Function<Type, Codec<Object>> codecs;

  JsonCodecs(Function<Type, Codec<Object>> codecs) {
    this.codecs = codecs;
  }

  /** Returns the codec of a class. */
  public <T> Codec<T> of(Class<T> type) {
    return codec(type);
  }

  /** Returns the codec of a type with type arguments, such as {@code List<Job>}. */
  public <T> Codec<T> of(ParameterizedTypeReference<T> type) {
    return codec(type.getType());
  }

  @SuppressWarnings("unchecked") // Jackson reads and writes values of this type
  private <T> Codec<T> codec(Type type) {
    return (Codec<T>) codecs.apply(type);
  }
}
