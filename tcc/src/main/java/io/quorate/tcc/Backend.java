package io.quorate.tcc;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import org.jspecify.annotations.Nullable;

/** Performs the calls to one participant, with encoded inputs and responses. */
interface Backend {

  /**
   * Performs one try, confirm or cancel.
   *
   * @param held the response of the branch's try, or {@code null} if the caller does not have it
   */
  Verdict perform(BranchRef ref, byte[] input, byte @Nullable [] held) throws Exception;

  /** Decodes what {@link #perform} would decode, and throws if that fails. */
  default void requireReadable(byte[] input, byte @Nullable [] held) {}
}
