package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** Names a call in the MDC, so that the application's own log lines show their transaction. */
public final class CallLabels {
  private static final String ID = "quorate.tx.id";
  private static final String BRANCH = "quorate.tx.branch";
  private static final String ATTEMPT = "quorate.tx.attempt";

  private CallLabels() {}

  /** Runs a call with its labels, and restores the earlier values, as of an outer call. */
  public static <T> T during(BranchRef ref, Supplier<T> call) {
    String id = swap(ID, ref.tx().value());
    String branch = swap(BRANCH, ref.branch());
    String attempt = swap(ATTEMPT, Integer.toString(ref.attempt()));
    try {
      return call.get();
    } finally {
      swap(ID, id);
      swap(BRANCH, branch);
      swap(ATTEMPT, attempt);
    }
  }

  private static @Nullable String swap(String key, @Nullable String value) {
    String earlier = MDC.get(key);
    if (value == null) {
      MDC.remove(key);
    } else {
      MDC.put(key, value);
    }
    return earlier;
  }
}
