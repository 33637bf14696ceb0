package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The times from which a barrier counts the age of a saga's call, so that its retention has to
 * cover retries but not waits. They are the same in every attempt. For a call without them, both
 * are the start of its transaction.
 *
 * <p>A released record cannot gain a component, so they accompany one {@link BranchRef} instance
 * for as long as that is reachable.
 *
 * @param call when this call became due; not before {@code action}
 * @param action when the step's action became due
 * @param isActionDone whether the call is a compensation, and the participant has reported that its
 *     action succeeded
 */
public record DueTimes(Instant call, Instant action, boolean isActionDone) {
  /** The shortest retention of a barrier. The calls of a younger saga need no due times. */
  public static final Duration RETENTION_LEAST = Duration.ofHours(1);

  private static final Map<Key, DueTimes> ATTACHED = new ConcurrentHashMap<>();
  private static final ReferenceQueue<BranchRef> UNREACHABLE = new ReferenceQueue<>();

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
    return ATTACHED.isEmpty() ? null : ATTACHED.get(new Key(ref, null));
  }

  /** Lets these times accompany this reference, but not its copies. */
  public void attachTo(BranchRef ref) {
    for (Reference<?> gone = UNREACHABLE.poll(); gone != null; gone = UNREACHABLE.poll()) {
      ATTACHED.remove(gone);
    }
    ATTACHED.put(new Key(ref, UNREACHABLE), this);
  }

  /** Compares by identity, so that an entry lives exactly as long as its own reference. */
  private static final class Key extends WeakReference<BranchRef> {
    private final int hash;

    Key(BranchRef ref, @Nullable ReferenceQueue<BranchRef> queue) {
      super(ref, queue);
      hash = System.identityHashCode(ref);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // See above.
    public boolean equals(@Nullable Object other) {
      BranchRef ref = get();
      return this == other || (ref != null && other instanceof Key that && ref == that.get());
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
