package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The times from which a barrier counts the age of a saga's call, so that its retention has to
 * cover retries but not waits. They are the same in every attempt. For a call without them, both
 * are the start of its transaction.
 *
 * <p>A barrier recognizes a saga's rows by the fraction of a second in their time. Accepting any
 * time between the start and the due time would include another application's row from a saga's
 * wait, and comparing only exact times would park correct sagas.
 *
 * <p>An action is known to be applied if it got the receipt {@code applied} and no refusal, also in
 * a reply message, or if a step that called {@code Barrier.run} succeeded. Once such an action is
 * older than the retention, its compensation runs even at a barrier that it never called.
 *
 * <p>The times travel beside the {@code BranchRef}, in one header and by the identity of the
 * reference, because applications create and compare that record.
 *
 * <p>A step that an earlier release completed may not be recorded as applied, so its compensation
 * is parked if its row is gone.
 *
 * @param call when this call became due; not before {@code action}
 * @param action when the step's action became due
 * @param isActionDone whether the call is a compensation whose action has taken effect at a barrier
 */
public record DueTimes(Instant call, Instant action, boolean isActionDone) {
  /** The shortest retention of a barrier. The calls of a younger saga need no due times. */
  public static final Duration RETENTION_LEAST = Duration.ofHours(1);

  private static final RefTable<DueTimes> ATTACHED = new RefTable<>();

  public DueTimes {
    call = call.isBefore(action) ? action : call;
  }

  /** Returns the times of a call. */
  public static DueTimes of(BranchRef ref) {
    DueTimes attached = attachedTo(ref);
    return attached == null ? new DueTimes(ref.startedAt(), ref.startedAt(), false) : attached;
  }

  /** Returns the times that accompany this reference, or {@code null} if there are none. */
  public static @Nullable DueTimes attachedTo(BranchRef ref) {
    return ATTACHED.get(ref);
  }

  /** Lets these times accompany this reference, but not its copies. */
  public void attachTo(BranchRef ref) {
    ATTACHED.put(ref, this);
  }
}
