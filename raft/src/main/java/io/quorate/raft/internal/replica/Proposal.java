package io.quorate.raft.internal.replica;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A command and the future of its result.
 *
 * @param command its bytes, which must not be changed
 * @param result completed with the state machine's result, or with a {@link
 *     io.quorate.raft.RaftException}
 */
public record Proposal(ByteBuffer command, CompletableFuture<byte[]> result) {
  public Proposal {
    requireNonNull(command, "command");
    requireNonNull(result, "result");
  }

  /**
   * Splits proposals into batches of at most {@code bytesMax}. A larger proposal forms its own
   * batch.
   */
  static List<List<Proposal>> batches(List<Proposal> proposals, long bytesMax) {
    List<List<Proposal>> batches = new ArrayList<>(1);
    int from = 0;
    while (from < proposals.size()) {
      int to = from;
      long bytes = 0;
      do {
        bytes += proposals.get(to++).command.remaining() + Integer.BYTES;
      } while (to < proposals.size()
          && bytes + proposals.get(to).command.remaining() + Integer.BYTES <= bytesMax);
      batches.add(proposals.subList(from, to));
      from = to;
    }
    return batches;
  }
}
