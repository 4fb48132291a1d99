package example.mvstore;

import java.nio.ByteBuffer;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;

/**
 * MVStore's type for byte arrays, which also reports each value that is written to the file.
 *
 * <p>A commit of MVStore takes the roots of all maps, and then writes their trees in the calling
 * thread. It has no call for the moment in between, so the first written value stands for it.
 */
final class ValueType extends BasicDataType<byte[]> {
  private final Runnable onWrite;

  ValueType(Runnable onWrite) {
    this.onWrite = onWrite;
  }

  @Override
  public void write(WriteBuffer buffer, byte[] value) {
    onWrite.run();
    ByteArrayDataType.INSTANCE.write(buffer, value);
  }

  @Override
  public byte[] read(ByteBuffer buffer) {
    return ByteArrayDataType.INSTANCE.read(buffer);
  }

  @Override
  public int getMemory(byte[] value) {
    return ByteArrayDataType.INSTANCE.getMemory(value);
  }

  @Override
  public byte[][] createStorage(int size) {
    return ByteArrayDataType.INSTANCE.createStorage(size);
  }
}
