package io.quorate.raftsim.internal.disk;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Keeps the commands of batches that exceed a record of the simulated log, and stores a reference
 * in their place. Records are small so that a short run fills and reclaims many segments.
 */
final class LargeBatches {
  private static final int BYTES_MAX = 4 << 10;

  private final Map<Payload, Payload> byReference = new HashMap<>();

  EntryBatch shrink(EntryBatch batch, SplittableRandom random) {
    if (batch.payload().sizeBytes() <= BYTES_MAX) {
      return batch;
    }
    byte[] key = new byte[16];
    random.nextBytes(key);
    Payload reference = new Payload.Commands(batch.payload().count(), ByteBuffer.wrap(key));
    byReference.put(reference, batch.payload());
    return new EntryBatch(batch.term(), batch.firstIndex(), reference);
  }

  List<EntryBatch> expand(List<EntryBatch> batches) {
    return byReference.isEmpty() ? batches : batches.stream().map(this::expand).toList();
  }

  private EntryBatch expand(EntryBatch batch) {
    return new EntryBatch(
        batch.term(),
        batch.firstIndex(),
        byReference.getOrDefault(batch.payload(), batch.payload()));
  }
}
