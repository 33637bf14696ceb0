package io.quorate.tcc;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import org.jspecify.annotations.Nullable;

/** Calls an in-process {@link Resource} directly, without a barrier. */
record LocalBackend(Payloads<?, ?> code) implements Backend {

  @Override
  public void requireReadable(byte[] input, byte @Nullable [] held) {
    code.requireReadable(input, held);
  }

  @Override
  public Verdict perform(BranchRef ref, byte[] input, byte @Nullable [] held) throws Exception {
    try {
      return new Verdict.Ok(code.run(ref, input, held, null));
    } catch (Refusal refusal) {
      return new Verdict.No(refusal.reason());
    }
  }
}
