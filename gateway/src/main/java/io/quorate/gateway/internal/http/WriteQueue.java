package io.quorate.gateway.internal.http;

/**
 * Counts the body bytes that wait for one receiver against the budget, and decides when their
 * sender must pause. Confined to an event loop.
 */
public final class WriteQueue {
  private static final int LIMIT_BYTES = 64 << 10;
  private static final int LIMIT_UNDER_PRESSURE_BYTES = 4 << 10;

  /** The objects around each queued buffer, which outweigh the content of tiny writes. */
  private static final int OVERHEAD_BYTES = 256;

  /** A queue's limit under back-pressure, plus the read that exceeds it. */
  private static final int RESERVED_BYTES = 16 << 10;

  private final BufferBudget budget;
  private final BufferBudget.Share share;
  private long queuedBytes;
  private int reservedBytes;

  /** Creates an empty queue. */
  public WriteQueue(BufferBudget budget) {
    this.budget = budget;
    this.share = budget.new Share();
  }

  /** Records a write, which {@link #remove} must follow whether it succeeds or not. */
  public void add(int bytes) {
    change(bytes + OVERHEAD_BYTES);
  }

  /** Records the end of a write. */
  public void remove(int bytes) {
    change(-bytes - OVERHEAD_BYTES);
  }

  private void change(int bytes) {
    queuedBytes += bytes;
    share.set(Math.max(queuedBytes, reservedBytes));
  }

  /** Returns whether the sender may go on. An empty queue always has room, so none starves. */
  public boolean hasRoom() {
    return queuedBytes < LIMIT_UNDER_PRESSURE_BYTES
        || (queuedBytes < LIMIT_BYTES && !budget.exceeds(BufferBudget.Level.BACK_PRESSURE));
  }

  boolean isEmpty() {
    return queuedBytes == 0;
  }

  /**
   * Reserves the memory that a slow receiver needs under back-pressure, until {@link #unreserve}.
   */
  boolean tryReserve() {
    boolean fits = share.tryReserve(RESERVED_BYTES, BufferBudget.Level.REFUSE_LARGE);
    reservedBytes = fits ? RESERVED_BYTES : 0;
    return fits;
  }

  void unreserve() {
    reservedBytes = 0;
    change(0);
  }
}
