package io.quorate.core.wal;

import java.io.IOException;
import java.util.concurrent.atomic.LongAdder;

/**
 * Writes and fsyncs batches (group commit). A batch consists of the records that were queued during
 * the previous fsync.
 *
 * <p>The durable position advances only to the end of the bytes that were written before the fsync
 * began, never to the queue's current tail. The first error stops the writer for good: after a
 * failed fsync the kernel may have dropped the dirty pages, so a retry could succeed and
 * acknowledge data that is not on disk.
 */
final class WalWriter {
  private final AppendQueue queue;
  private final SegmentStore store;
  private final DurableGate gate;
  private final Runnable prepareSpare;
  private final LongAdder forces = new LongAdder();

  WalWriter(AppendQueue queue, SegmentStore store, DurableGate gate, Runnable prepareSpare) {
    this.queue = queue;
    this.store = store;
    this.gate = gate;
    this.prepareSpare = prepareSpare;
  }

  /** How many fsyncs were made for records. */
  long forces() {
    return forces.sum();
  }

  /** Writes batches until the queue is closed and drained, or a write fails. */
  void run() {
    try {
      for (Batch batch = queue.awaitBatch(); batch != null; batch = queue.awaitBatch()) {
        work(batch);
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Writes the batches that are due, without waiting for more. */
  void pump() {
    for (Batch batch = queue.pollBatch(); batch != null; batch = queue.pollBatch()) {
      work(batch);
    }
  }

  private void work(Batch batch) {
    try {
      write(batch);
      queue.recycle(batch);
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Fails all waiters and appenders, which would otherwise block forever. */
  private void fail(Throwable cause) {
    try {
      gate.fail(cause);
    } finally {
      queue.fail();
    }
  }

  private void write(Batch batch) throws IOException {
    long position = batch.start();
    int from = 0;
    for (Batch.Roll roll : batch.rolls()) {
      write(batch, from, roll.at(), position);
      position += roll.at() - from;
      from = roll.at();
      store.activate(roll.segment());
      prepareSpare.run();
    }
    write(batch, from, batch.used(), position);
  }

  private void write(Batch batch, int from, int to, long position) throws IOException {
    if (from < to) {
      store.write(batch.bytes().slice(from, to - from), position);
      store.force();
      forces.increment();
      gate.advance(position + to - from);
    }
  }
}
