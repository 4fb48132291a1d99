package io.metastore.core.value;

import com.google.protobuf.ByteString;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.PutRequest;
import io.metastore.core.value.PackedValue.Codec;
import java.util.Optional;

/**
 * Reads the value of a put in the log, or of a version in a mirror's command. If {@link
 * ProposalPacking} has packed the value, the message's own {@code getValue} returns packed bytes.
 */
public final class PackedPuts {
  private PackedPuts() {}

  /** Returns the value of a put in its packed form; empty if it is not packed. */
  public static Optional<PackedValue> packed(PutRequest put) {
    return packed(
        put.getMetastoreCodec(),
        put.getMetastoreLength(),
        put.getMetastoreChecksum(),
        put.getValue());
  }

  /** Returns the value of a version in its packed form; empty if it is not packed. */
  public static Optional<PackedValue> packed(BackupVersion version) {
    return packed(
        version.getCodec(),
        version.getLength(),
        version.getChecksum(),
        version.getKeyValue().getValue());
  }

  private static Optional<PackedValue> packed(
      int codec, int length, int checksum, ByteString bytes) {
    return length == 0
        ? Optional.empty()
        : Optional.of(new PackedValue(Codec.of(codec), length, checksum, bytes));
  }

  /** Returns the length of the value that the client has sent, without unpacking it. */
  public static int valueLength(PutRequest put) {
    return put.getMetastoreLength() == 0 ? put.getValue().size() : put.getMetastoreLength();
  }

  /** Returns the value that the mirror's source has. */
  public static ByteString value(BackupVersion version) {
    return packed(version).map(PackedValue::unpack).orElse(version.getKeyValue().getValue());
  }
}
