package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Causes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Two functions that turn a value into bytes and back, for {@code Metastore.typed}. Thread-safe if
 * both functions are.
 *
 * <pre>{@code
 * Codec<Job> json = Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Job.class));
 * }</pre>
 *
 * @param <T> type of the values
 */
public final class Codec<T> {
  /** Codec of texts in UTF-8. */
  public static final Codec<String> TEXT = ofText(text -> text, text -> text);

  /** Codec of decimal numbers, as a {@link SharedCounter} has them. It ignores outer spaces. */
  public static final Codec<Long> DECIMAL =
      ofText(number -> Long.toString(number), text -> Long.valueOf(text.strip()));

  /**
   * Function that may throw any exception.
   *
   * @param <A> type of the input
   * @param <B> type of the result
   */
  @FunctionalInterface
  public interface Conversion<A, B> {
    /** Converts the input. The result must not be null. */
    B apply(A input) throws Exception;
  }

  private final Conversion<T, byte[]> encoder;
  private final Conversion<byte[], T> decoder;

  private Codec(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
    this.encoder = Arguments.present(encoder, "encoder");
    this.decoder = Arguments.present(decoder, "decoder");
  }

  /** Returns the codec of two functions. The store copies the arrays that it passes and gets. */
  public static <T> Codec<T> of(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
    return new Codec<>(encoder, decoder);
  }

  /** Returns a codec that stores texts in UTF-8. It cannot decode bytes that are not UTF-8. */
  public static <T> Codec<T> ofText(Conversion<T, String> encoder, Conversion<String, T> decoder) {
    Arguments.present(encoder, "encoder");
    Arguments.present(decoder, "decoder");
    return new Codec<>(
        value -> encoder.apply(value).getBytes(StandardCharsets.UTF_8),
        bytes ->
            decoder.apply(
                StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString()));
  }

  /**
   * Returns the bytes of a value.
   *
   * @param key the value's key, for the message of a failure
   * @throws IllegalArgumentException if the encoder throws, or returns null
   */
  public Bytes encode(Bytes key, T value) {
    Arguments.present(value, "value");
    try {
      return Bytes.copyOf(Objects.requireNonNull(encoder.apply(value), "the encoder gave null"));
    } catch (Exception e) {
      throw new IllegalArgumentException("the value for " + key + " cannot be encoded: " + e, e);
    }
  }

  /**
   * Returns the value of some bytes.
   *
   * @param key the value's key, for the message of a failure
   * @throws RefusedException with {@link ErrorCode#UNDECODABLE_VALUE} if the decoder throws, or
   *     returns null
   */
  public T decode(Bytes key, Bytes value) {
    try {
      return Objects.requireNonNull(decoder.apply(value.toByteArray()), "the decoder gave null");
    } catch (Exception e) {
      throw Causes.with(
          new RefusedException(
              ErrorCode.UNDECODABLE_VALUE,
              "the value of " + key + " cannot be decoded; replace or delete it: " + e),
          e);
    }
  }
}
