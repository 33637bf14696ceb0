package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Values that accompany single {@link BranchRef} instances for as long as those are reachable,
 * because application code passes on nothing else, and they must not affect its equality.
 * Thread-safe.
 */
public final class RefTable<V> {
  private final Map<Key, V> values = new ConcurrentHashMap<>();
  private final ReferenceQueue<BranchRef> unreachable = new ReferenceQueue<>();

  /** Returns the value of this instance, or {@code null} if it has none. */
  public @Nullable V get(BranchRef ref) {
    return values.isEmpty() ? null : values.get(new Key(ref, null));
  }

  /** Sets the value of this instance, but not that of its copies. */
  public void put(BranchRef ref, V value) {
    for (Reference<?> gone = unreachable.poll(); gone != null; gone = unreachable.poll()) {
      values.remove(gone);
    }
    values.put(new Key(ref, unreachable), value);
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
