package io.quorate.gateway.internal.http;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * Allocates small buffers on the heap, and all others from Netty's direct pool. Codecs allocate a
 * buffer for each frame header, which {@link WriteCoalescer} soon copies, so pooling it costs more
 * than it saves.
 */
final class SmallHeapAllocator extends AbstractByteBufAllocator {
  static final SmallHeapAllocator INSTANCE = new SmallHeapAllocator();

  private SmallHeapAllocator() {}

  @Override
  public ByteBuf buffer(int initialCapacity) {
    return buffer(initialCapacity, Integer.MAX_VALUE);
  }

  @Override
  public ByteBuf buffer(int initialCapacity, int maxCapacity) {
    return initialCapacity <= WriteCoalescer.SMALL_BYTES
        ? heapBuffer(initialCapacity, maxCapacity)
        : directBuffer(initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return PooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
  }

  /**
   * gRPC keeps the decoder's buffer for as long as it holds a frame, so doubling it would waste
   * half.
   */
  @Override
  public int calculateNewCapacity(int minNewCapacity, int maxCapacity) {
    int doubled = super.calculateNewCapacity(minNewCapacity, maxCapacity);
    return (int)
        Math.min(
            doubled, minNewCapacity + Math.max(WriteCoalescer.SMALL_BYTES, minNewCapacity / 8L));
  }

  @Override
  public boolean isDirectBufferPooled() {
    return true;
  }
}
