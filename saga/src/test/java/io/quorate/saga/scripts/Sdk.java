package io.quorate.saga.scripts;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import java.util.List;

/**
 * A provider's own client, whose requests Quorate does not record, with the code around it that
 * {@code withOwnClient} asks for.
 */
record Sdk(Provider provider) implements Client {
  @Override
  public Verdict call(BranchRef ref, Event event) {
    int end = provider.receive(ref.phase(), event).end();
    return switch (end) {
      case 200, 404 -> StepCode.OK;
      case 202 -> new Verdict.Ongoing(event.pollAfter());
      case 402 -> throw new Refusal("declined");
      case 422 -> throw Attempt.current().isRepeat() ? new Failed("422") : new Refusal("invalid");
      default -> throw new Failed(event.name());
    };
  }

  @Override
  public List<Resend> resends(Event first) {
    return first == Event.REPLY_LOST || first == Event.DELAYED
        ? List.of(Resend.NOBODY, Resend.UNSEEN)
        : List.of(Resend.NOBODY);
  }
}
