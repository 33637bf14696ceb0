package io.quorate.core.tx.runtime;

import io.quorate.core.internal.tx.UnstorableResultException;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLogException;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Transition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of one transaction in memory: each on a thread of its own, or, as long as all succeed,
 * one after the other on the thread that began the transaction. Touched by one job of the
 * transaction at a time only.
 */
final class LiveCalls<S> {
  private static final Logger LOGGER = LoggerFactory.getLogger(TransactionRuntime.class);
  private static final ThreadFactory INHERITING = Thread.ofVirtual().name("call").factory();

  private final LiveTransaction<S> live;

  /** A call on another thread. */
  private record Out(Call call, Runnable cancel) {}

  private final List<Out> out = new ArrayList<>(0);

  /**
   * The caller that began it on the present thread, and is answered there; {@code null} otherwise.
   */
  private @Nullable CompletableFuture<Outcome<byte[]>> caller;

  private @Nullable ArrayDeque<Call> waiting;

  /** Calls inherit thread-locals only while they derive from the caller that began it. */
  private ThreadFactory threads = INHERITING;

  LiveCalls(LiveTransaction<S> live) {
    this.live = live;
  }

  /** How many are out on other threads. */
  int out() {
    return out.size();
  }

  boolean areMadeHere() {
    return caller != null;
  }

  void makeHere(CompletableFuture<Outcome<byte[]>> by) {
    caller = by;
    waiting = new ArrayDeque<>(4);
  }

  /** Makes all calls there are and that follow from them, up to one that is not answered Ok. */
  void makeAll() throws FencedException, SequenceConflictException, LogFullException {
    ArrayDeque<Call> mine = waiting;
    for (Call call = next(mine); call != null; call = next(mine)) {
      Verdict verdict = live.runtime().calls().performHere(live.protocol(), live.current(), call);
      if (!(verdict instanceof Verdict.Ok)) {
        makeElsewhere();
      }
      if (verdict == null) {
        start(call); // Never begun: the transaction waits for it until the runtime has stopped.
      } else {
        reply(call, verdict);
      }
    }
  }

  /** From now on calls run without any caller's thread-locals, and on no caller's thread. */
  void detach() {
    threads = live.runtime().detached();
    makeElsewhere();
  }

  private @Nullable Call next(@Nullable ArrayDeque<Call> mine) {
    return mine == null || live.isGone() ? null : mine.poll();
  }

  /** From now on calls have threads of their own, and the caller waits like any other. */
  void makeElsewhere() {
    CompletableFuture<Outcome<byte[]>> by = caller;
    ArrayDeque<Call> left = waiting;
    if (by == null || left == null) {
      return;
    }
    caller = null;
    waiting = null;
    if (!by.isDone()) {
      live.runtime().waits(live.tx(), by);
    }
    if (!live.isGone()) {
      left.forEach(this::start);
    }
    left.clear();
  }

  void start(Call call) {
    if (waiting != null) {
      waiting.add(call);
      return;
    }
    Runnable cancel =
        live.runtime()
            .calls()
            .start(
                live.protocol(),
                live.current(),
                call,
                threads,
                (verdict, hasReturned) -> live.answered(call, verdict, hasReturned));
    out.add(new Out(call, cancel));
  }

  /** Interrupts the calls that have lost their purpose since that state. */
  void cancelUnwanted(S before) {
    for (Out each : out) {
      if (live.protocol().isWanted(before, each.call)
          && !live.protocol().isWanted(live.current(), each.call)) {
        each.cancel.run();
      }
    }
  }

  /** The answer to a call that was out is to be taken in. */
  void answered(Call call, Verdict verdict)
      throws FencedException, SequenceConflictException, LogFullException {
    for (int i = 0; i < out.size(); i++) {
      if (out.get(i).call.equals(call)) {
        out.remove(i);
        break;
      }
    }
    reply(call, verdict);
  }

  private void reply(Call call, Verdict verdict)
      throws FencedException, SequenceConflictException, LogFullException {
    try {
      boolean unused = live.take(new Input.Reply(call, verdict, live.runtime().now()));
    } catch (LogWriter.RejectedException rejected) {
      if (!(verdict instanceof Verdict.Ok(byte[] result) && result.length > 0)) {
        throw rejected;
      }
      // Logs have size limits of their own. Skipping the transaction would repeat the call forever.
      Verdict unstorable = new UnstorableResultException(rejected).toVerdict();
      boolean unused = live.take(new Input.Reply(call, unstorable, live.runtime().now()));
    }
  }

  /** Records that a call has returned while the runtime was closing; returns the state after it. */
  S interrupted(S state, Call call) {
    try {
      Transition<S> noted = live.protocol().interrupted(state, call, live.runtime().now());
      live.runtime().writer().append(noted.records());
      return noted.next();
    } catch (TransactionLogException | RuntimeException notWritten) {
      // The next coordinator counts the call as one that was cut off by a crash.
      LOGGER.debug("interrupted call not recorded tx={}", live.tx(), notWritten);
      return state;
    }
  }

  /** Completes the caller that began it on this thread. */
  void answer(Outcome<byte[]> outcome) {
    if (caller != null) {
      caller.complete(outcome);
    }
  }
}
