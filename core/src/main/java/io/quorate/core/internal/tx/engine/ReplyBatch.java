package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLogException;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The job that applies the verdicts of background calls. Successes that arrive while the mailbox is
 * busy join one job and share an append, so parallel calls do not wait for one commit each.
 *
 * <p>The protocol receives the same inputs in the same order as if each had its own job, and writes
 * the same records. All effects follow the shared append. A success joins only the last job in the
 * mailbox, so it cannot overtake a cancellation; see {@link TransactionEntry#joinLastJob}.
 *
 * <p>A shared append holds up to 64 KiB, on every kind of log. Failures and decisions are appended
 * singly.
 */
final class ReplyBatch<S> implements TransactionEntry.Job {
  /** The limit on the bodies of a shared append, which is the smallest JDBC batch size. */
  private static final int SHARED_BYTES_MAX = 64 << 10;

  /**
   * The verdict of a call.
   *
   * @param hasReturned false if the participant's code is still running
   */
  record Reply(Call call, Verdict verdict, boolean hasReturned) {
    boolean isSuccess() {
      return verdict instanceof Verdict.Ok;
    }
  }

  /** The combined transition of a number of consecutive replies. */
  private record Merged<S>(int count, Transition<S> transition) {}

  private final Collaborators with;
  private final LiveTransaction<S> live;

  /** Grows under the entry's lock, and only until this job begins. */
  private final List<Reply> replies = new ArrayList<>(1);

  ReplyBatch(Collaborators with, LiveTransaction<S> live, Reply first) {
    this.with = with;
    this.live = live;
    replies.add(first);
  }

  /** Adds a reply if it can share an append with the earlier ones, and returns whether it can. */
  boolean add(LiveTransaction<?> receiver, Reply next) {
    return receiver == live
        && next.isSuccess()
        && replies.getFirst().isSuccess()
        && replies.add(next);
  }

  @Override
  public void run(TransactionEntry entry)
      throws TransactionLogException, UnreadableHistoryException {
    entry.seal(this);
    for (int from = 0; from < replies.size(); ) {
      from += applyFirstOf(replies.subList(from, replies.size()));
    }
  }

  /** Applies the first reply and those that can share its append, and returns their number. */
  private int applyFirstOf(List<Reply> rest)
      throws TransactionLogException, UnreadableHistoryException {
    if (rest.size() == 1 || live.isEvicted()) {
      applyAlone(rest.getFirst());
      return 1;
    }
    Merged<S> merged = merge(rest);
    List<Reply> taken = rest.subList(0, Math.max(1, merged.count()));
    if (merged.count() > 0 && tryAppend(merged.transition().records())) {
      taken.forEach(reply -> live.calls().forget(reply.call()));
      live.adopt(merged.transition(), /* cancelsSentCalls= */ false);
    } else {
      for (Reply reply : taken) {
        applyAlone(reply);
      }
    }
    return taken.size();
  }

  /**
   * Merges replies up to the first that exceeds the size limit or leads to a decision. Sharing a
   * decision's append would start calls that the decision has already made obsolete.
   */
  private Merged<S> merge(List<Reply> rest) {
    Instant now = live.now();
    S state = live.state();
    List<LogRecord> records = new ArrayList<>();
    List<Effect> effects = new ArrayList<>();
    int count = 0;
    long bytes = 0;
    for (Reply reply : rest) {
      var input = new Input.Reply(reply.call(), reply.verdict(), now);
      Transition<S> next = live.protocol().step(state, input, Map.of());
      bytes += next.records().stream().mapToLong(record -> record.body().length).sum();
      if (bytes > SHARED_BYTES_MAX || decides(next)) {
        break;
      }
      if (!next.records().isEmpty() || !next.effects().isEmpty()) {
        // Such a transition cancels the timer of the previous one, even if it sets none itself.
        effects.removeIf(Effect.WakeAt.class::isInstance);
      }
      state = next.next();
      records.addAll(next.records());
      effects.addAll(next.effects());
      count++;
    }
    return new Merged<>(count, new Transition<>(state, records, effects));
  }

  private static boolean decides(Transition<?> transition) {
    return transition.records().stream().anyMatch(each -> each.kind() == LogRecord.Kind.DECIDE);
  }

  /**
   * Returns false if the log rejects the records, so that each reply meets the cause on its own: a
   * size limit, a held lock or another writer. Other failures evict the transaction, as for any
   * job.
   */
  private boolean tryAppend(List<LogRecord> records) throws TransactionLogException {
    try {
      with.writer().append(live.epoch(), records);
      return true;
    } catch (IllegalArgumentException | LockHeldException | SequenceConflictException rejected) {
      return false;
    }
  }

  private void applyAlone(Reply reply) throws TransactionLogException, UnreadableHistoryException {
    if (!live.isEvicted()) {
      live.calls().finish(reply.call(), reply.verdict());
    } else if (reply.hasReturned() && with.lifecycle().isStopped()) {
      live.recordInterrupted(reply.call());
    }
  }
}
