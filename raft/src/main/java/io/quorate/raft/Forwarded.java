package io.quorate.raft;

import io.quorate.raft.transport.TransportException;
import java.util.concurrent.CompletionException;

/**
 * Maps a failure to forward a proposal to its outcome: rejected if the request was certainly not
 * delivered to the leader, and otherwise unknown.
 *
 * <p>Over gRPC, the result of a forwarded proposal must be smaller than the larger of the
 * transport's {@code messageBytesMax} and the log's {@code recordBytesMax}, which is 16 MiB by
 * default. Otherwise the command is applied but its outcome is unknown, and a session repeats the
 * attempt until its own node leads.
 */
final class Forwarded {
  private Forwarded() {}

  /** The failure of a future, without the {@link CompletionException} around it. */
  static Throwable cause(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
    return cause == null ? failure : cause;
  }

  static RaftException outcome(RaftException.Refused refused, Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof TransportException transport && !transport.mayHaveBeenDelivered()) {
      return refused;
    }
    return new RaftException.Unknown(
        "forwarded to node %d, but no response arrived".formatted(refused.leader()), cause);
  }
}
