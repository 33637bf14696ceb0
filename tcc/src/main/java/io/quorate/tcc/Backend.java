package io.quorate.tcc;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import org.jspecify.annotations.Nullable;

/** Performs the calls to a participant; payloads are bytes. */
interface Backend {

  /**
   * Performs one call.
   *
   * @param held the answer of the branch's try; {@code null} where the caller does not know it
   */
  Verdict perform(BranchRef ref, byte[] input, byte @Nullable [] held) throws Exception;

  /** Decodes what {@link #perform} would decode, and throws if that fails. */
  default void requireReadable(byte[] input, byte @Nullable [] held) {}
}
