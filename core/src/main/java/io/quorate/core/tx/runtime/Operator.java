package io.quorate.core.tx.runtime;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Decision;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operator API: lists and shows transactions, and resolves those that are parked. Every
 * decision is a record in the log with name and reason, kept as long as the transaction.
 * Thread-safe; methods block.
 */
public final class Operator {

  /** The longest list one call returns. */
  public static final int LIMIT_MAX = 10_000;

  private final TransactionRuntime runtime;

  Operator(TransactionRuntime runtime) {
    this.runtime = runtime;
  }

  /** Transactions that wait for an operator, at most {@code limit}, in the order of their ids. */
  public List<TxHead> parked(int limit) {
    return list(Set.of(TxHead.Status.PARKED), null, limit);
  }

  /** Transactions that are not finished, parked ones included: what is in doubt right now. */
  public List<TxHead> unfinished(int limit) {
    return list(Set.of(TxHead.Status.OPEN, TxHead.Status.PARKED), null, limit);
  }

  /**
   * Transactions in the given statuses in the order of their ids.
   *
   * @param after continue behind this id; {@code null} from the start
   * @param limit 1 to {@value #LIMIT_MAX}
   */
  public List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit) {
    requireLimit(limit);
    return runtime.log().list(requireNonNull(statuses, "statuses"), after, limit);
  }

  /**
   * Transactions that this process skipped because it could not load them, with the reason, in the
   * order of their ids. Each is retried automatically, up to five minutes apart, and with every
   * request for it; a definition that is not registered needs a deployment, an error in the code a
   * fix. The list is held in memory only; the next process builds its own.
   *
   * @param after continue behind this id; {@code null} from the start
   * @param limit 1 to {@value #LIMIT_MAX}
   */
  public List<SetAsideTransaction> setAside(@Nullable TxId after, int limit) {
    requireLimit(limit);
    return runtime.recovery().setAside(after, limit);
  }

  private static void requireLimit(int limit) {
    if (limit < 1 || limit > LIMIT_MAX) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: 1.." + LIMIT_MAX + ")");
    }
  }

  /** All that is known of a transaction; empty where the log does not know it (any more). */
  public Optional<TransactionView> show(TxId tx) {
    requireNonNull(tx, "tx");
    String setAside = runtime.recovery().whySetAside(tx);
    return runtime.views().of(tx).map(view -> view.with(decisions(view.history()), setAside));
  }

  private List<Decision> decisions(List<LogRecord> history) {
    try {
      return runtime.views().reader(history).decisions(history);
    } catch (UnreadableHistoryException unreadable) {
      // The standing says that its records cannot be read; the decisions cannot be read either.
      return List.of();
    }
  }

  /**
   * Resolves a branch that waits for an operator.
   *
   * @return the transaction's state once the decision is durable
   * @throws io.quorate.core.tx.machine.ResolutionRefusedException when it does not fit; says why
   * @throws IllegalArgumentException when the log does not know the transaction
   * @throws IllegalStateException when this process cannot load the transaction; says why
   * @throws CoordinatorStoppedException when this coordinator has stopped
   * @throws io.quorate.core.tx.log.LogUnavailableException when the log does not answer, or {@link
   *     io.quorate.core.tx.log.IndeterminateException}: whether the decision was taken is not
   *     known, {@link #show} tells once the log is back
   */
  public Standing resolve(TxId tx, Resolution resolution) {
    requireNonNull(tx, "tx");
    requireNonNull(resolution, "resolution");
    return answer(runtime.feed(tx, now -> new Input.Resolve(resolution, now)));
  }

  /**
   * Takes a saga's step as done, with the result that later steps and its compensation get.
   *
   * @param result as the step's codec encodes it
   * @throws RuntimeException as {@link #resolve}
   */
  public Standing takeAsDone(TxId tx, String branch, byte[] result, String by, String why) {
    requireNonNull(result, "result");
    Resolution resolution = new Resolution(branch, Resolution.Action.TAKE_AS_DONE, by, why);
    List<LogRecord> history = runtime.log().read(requireNonNull(tx, "tx"));
    if (history.isEmpty()) {
      throw new IllegalArgumentException("transaction " + tx + " is not known to this log");
    }
    try {
      TransactionProtocol<?> protocol = runtime.views().reader(history);
      return answer(runtime.feed(tx, now -> protocol.withResult(resolution, result, now)));
    } catch (UnreadableHistoryException unreadable) {
      throw new IllegalStateException(
          "transaction " + tx + " cannot be loaded: " + unreadable.getMessage(), unreadable);
    }
  }

  /**
   * Resolves the branches of all parked transactions that a filter accepts, one after the other:
   * after an outage, for example. Conflicting results, and branches that the action does not fit,
   * are left as they are.
   *
   * @return how many branches were resolved
   * @throws RuntimeException as {@link #resolve}; what was resolved before stays so
   */
  public int resolveAll(
      Predicate<ParkedBranch> filter, Resolution.Action action, String by, String why) {
    requireNonNull(filter, "filter");
    Resolution unused = new Resolution("", action, by, why); // Checks them.
    int resolved = 0;
    List<TxHead> page = parked(LIMIT_MAX);
    while (!page.isEmpty()) {
      for (TxHead head : page) {
        for (ParkedBranch each : parkedBranches(head)) {
          if (filter.test(each)
              && fits(each.tx(), new Resolution(each.branch(), action, by, why))) {
            resolved++;
          }
        }
      }
      page = list(Set.of(TxHead.Status.PARKED), page.getLast().tx(), LIMIT_MAX);
    }
    return resolved;
  }

  private List<ParkedBranch> parkedBranches(TxHead head) {
    return runtime.views().of(head.tx()).stream()
        .flatMap(
            view ->
                view.standing().branches().stream()
                    .filter(branch -> branch.state() == Standing.State.PARKED)
                    .map(
                        branch ->
                            new ParkedBranch(
                                head.tx(),
                                view.protocol(),
                                branch.name(),
                                branch.detail(),
                                head.changedAt())))
        .toList();
  }

  private boolean fits(TxId tx, Resolution resolution) {
    try {
      Standing unused = resolve(tx, resolution);
      return true;
    } catch (ResolutionRefusedException doesNotFit) {
      return false;
    }
  }

  /**
   * Asks for a transaction to be undone, which it is before its point of no return; after it the
   * request changes nothing. {@code by} and {@code why} become part of the reason that the log
   * keeps.
   *
   * @param by who decided; not blank
   * @param why the reason, a ticket for example; not blank
   * @return the transaction's state after the request: undoing, or not
   * @throws RuntimeException as {@link #resolve}
   */
  public Standing cancel(TxId tx, String by, String why) {
    requireNonNull(tx, "tx");
    String reason = requireText("why", why) + " (by " + requireText("by", by) + ")";
    return answer(runtime.cancel(tx, reason));
  }

  private static String requireText(String field, String value) {
    if (requireNonNull(value, field).isBlank()) {
      throw new IllegalArgumentException(field + ": blank (expected: a name or reason, for audit)");
    }
    return value;
  }

  private static Standing answer(CompletableFuture<Standing> asked) {
    try {
      return asked.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw failed;
    }
  }
}
