package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.BranchRef;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The calls of barriers that one request, or one attempt of a step, has made with its key.
 * Thread-safe.
 *
 * <p>A barrier skips a call whose key it has seen. That is right for a repeated request, but a
 * second call within one request would lose its work, so it must fail. A handler that only repeats
 * its call thereby loses one attempt, whereas one with two pieces of work fails in every attempt.
 *
 * <p>Calls are told apart by a name for their work, and not by their data source: several data
 * sources can lead to one table, and a routing one to several.
 */
public final class BarrierCalls {
  /** Covers handlers on the application's own server, which open no {@link Attempt}. */
  private static final RefTable<BarrierCalls> PARSED = new RefTable<>();

  /**
   * One call, in a list that begins with the latest.
   *
   * @param skippedIn the table whose row was a duplicate; {@code null} if the work was started
   */
  private record Call(Object work, @Nullable String skippedIn, @Nullable Call earlier) {}

  private final AtomicReference<@Nullable Call> latest = new AtomicReference<>();

  BarrierCalls() {}

  /** Notes that this very reference was read from a request, and stands for that request. */
  public static void onParsed(BranchRef ref) {
    PARSED.put(ref, new BarrierCalls());
  }

  /** Returns the calls of the request or attempt that a reference belongs to, if there is one. */
  public static @Nullable BarrierCalls of(BranchRef ref) {
    Attempt attempt = Attempt.covering(ref).orElse(null);
    // A handler can run on the thread of the step that calls it, and is still a request of its own.
    BarrierCalls parsed = attempt != null && attempt.isServer() ? null : PARSED.get(ref);
    return parsed != null || attempt == null ? parsed : attempt.log().barrierCalls;
  }

  /** Notes that a barrier starts this work. */
  public void onRun(Object work) {
    latest.updateAndGet(earlier -> new Call(work, null, earlier));
  }

  /**
   * Notes a duplicate, and returns whether its row may stand for other work of this request. A
   * repeated request can thus skip one call in each table.
   *
   * @param table identifies the barrier's table and its database
   */
  public boolean isSecondCall(Object work, String table) {
    Call call = latest.getAndUpdate(earlier -> new Call(work, table, earlier));
    for (; call != null; call = call.earlier()) {
      if (!Objects.deepEquals(call.work(), work)
          && (call.skippedIn() == null || table.equals(call.skippedIn()))) {
        return true;
      }
    }
    return false;
  }
}
