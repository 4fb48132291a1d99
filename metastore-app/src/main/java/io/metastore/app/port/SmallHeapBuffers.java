package io.metastore.app.port;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * Allocator that makes small buffers on the heap, and takes all others from a pool. A reply of gRPC
 * is six buffers, most of a few bytes, which are copied before they reach the socket. To take each
 * from a pool and to give it back costs more than a new array.
 *
 * <p>Thread-safe.
 */
final class SmallHeapBuffers extends AbstractByteBufAllocator {
  /**
   * Size of a frame's header with up to eight more bytes. Netty collects input in larger buffers,
   * which grow to the size of a read, and must stay off the heap.
   */
  private static final int FRAME_BYTES_MAX = 17;

  /** Messages may wait long for their client, so larger ones stay off the heap. */
  private static final int MESSAGE_BYTES_MAX = 512;

  /** Enough for the compressed headers of a reply, which are written without a known size. */
  private static final int HEADERS_BYTES = 64;

  private final ByteBufAllocator pool;

  SmallHeapBuffers(ByteBufAllocator pool) {
    super(true);
    this.pool = pool;
  }

  @Override
  public ByteBuf buffer() {
    return new UnpooledHeapByteBuf(this, HEADERS_BYTES, Integer.MAX_VALUE);
  }

  @Override
  public ByteBuf buffer(int bytes) {
    return bytes <= FRAME_BYTES_MAX
        ? new UnpooledHeapByteBuf(this, bytes, Integer.MAX_VALUE)
        : pool.buffer(bytes);
  }

  @Override
  public ByteBuf buffer(int bytes, int bytesMax) {
    return bytesMax <= MESSAGE_BYTES_MAX
        ? new UnpooledHeapByteBuf(this, bytes, bytesMax)
        : pool.buffer(bytes, bytesMax);
  }

  @Override
  protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
    return pool.heapBuffer(bytes, bytesMax);
  }

  @Override
  protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
    return pool.directBuffer(bytes, bytesMax);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return pool.isDirectBufferPooled();
  }
}
