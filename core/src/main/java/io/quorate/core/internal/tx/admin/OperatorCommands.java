package io.quorate.core.internal.tx.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.internal.tx.call.DescribedChecks;
import io.quorate.core.internal.tx.engine.Engine;
import io.quorate.core.internal.tx.protocol.AuditText;
import io.quorate.core.internal.tx.protocol.SignalTarget;
import io.quorate.core.internal.tx.stored.CurrentVersion;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Decision;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.ParkedBranch;
import io.quorate.core.tx.runtime.SetAsideTransaction;
import io.quorate.core.tx.runtime.TransactionView;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operator's queries and commands, on whichever engine the coordinator has. Thread-safe. */
public final class OperatorCommands {
  /** The maximum number of results per call. */
  public static final int LIMIT_MAX = 10_000;

  private final TransactionLog log;
  private final Supplier<Engine> engine;
  private final Scheduler scheduler;

  public OperatorCommands(TransactionLog log, Supplier<Engine> engine, Scheduler scheduler) {
    this.log = log;
    this.engine = engine;
    this.scheduler = scheduler;
  }

  /**
   * Returns the log, or throws if this instance is a standby. A standby rejects queries as well as
   * commands, so that a load balancer routes both to the active instance.
   */
  private TransactionLog log() {
    requireNonNull(engine.get());
    return log;
  }

  /** Implements {@code Operator.list}. */
  public List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit) {
    Require.within("limit", limit, 1, LIMIT_MAX);
    return log().list(requireNonNull(statuses, "statuses"), after, limit);
  }

  /** Implements {@code Operator.search}. */
  public TransactionSearch search() {
    return TransactionSearch.of(log());
  }

  /** Implements {@code Operator.setAside}. */
  public List<SetAsideTransaction> setAside(@Nullable TxId after, int limit) {
    Require.within("limit", limit, 1, LIMIT_MAX);
    return engine.get().quarantine().list(after, limit);
  }

  /** Implements {@code Operator.show}. */
  public Optional<TransactionView> show(TxId tx) {
    requireNonNull(tx, "tx");
    String setAside = engine.get().ownership().quarantineReason(tx);
    return engine
        .get()
        .views()
        .of(tx)
        .map(
            view ->
                new TransactionView(
                    view.head(),
                    view.protocol(),
                    view.history(),
                    view.standing(),
                    decisions(view.history()),
                    setAside));
  }

  private List<Decision> decisions(List<LogRecord> history) {
    try {
      return engine.get().views().reader(history).decisions(history);
    } catch (UnreadableHistoryException unreadable) {
      // Show no decisions. The rest of the view already reports that the records are unreadable.
      return List.of();
    }
  }

  /** Implements {@code Operator.checks}. */
  public Map<String, String> checks(List<LogRecord> history) {
    Map<String, String> labels = new HashMap<>();
    try {
      if (engine.get().views().reader(history) instanceof DescribedChecks protocol) {
        protocol
            .checks(new Recovery(history, Epoch.NONE, log.now(), true))
            .forEach((branch, check) -> labels.put(branch, check.label()));
      }
      return labels;
    } catch (UnreadableHistoryException unreadable) {
      return Map.of();
    }
  }

  /** Implements {@code Operator.resolve}. */
  public Standing resolve(TxId tx, Resolution resolution) {
    requireNonNull(tx, "tx");
    requireNonNull(resolution, "resolution");
    return scheduler.join(engine.get().dispatch(tx, now -> new Input.Resolve(resolution, now)));
  }

  /** Implements {@code Operator.takeAsDone}. */
  public Standing takeAsDone(TxId tx, String branch, byte[] result, String by, String why) {
    requireNonNull(result, "result");
    Resolution resolution = new Resolution(branch, Resolution.Action.TAKE_AS_DONE, by, why);
    TransactionProtocol<?> protocol = protocolOf(tx);
    return scheduler.join(
        engine.get().dispatch(tx, now -> protocol.withResult(resolution, result, now)));
  }

  /** Implements {@code Operator.signal}. */
  public Standing signal(TxId tx, String branch, byte[] value, String by, String why) {
    requireNonNull(value, "value");
    requireNonNull(branch, "branch");
    AuditText.require(by, why, Resolution.TEXT_LENGTH_MAX);
    asSaga(tx, protocolOf(tx)).signal(tx, branch, value, by, why);
    return engine.get().views().standing(tx, log().read(tx));
  }

  private List<LogRecord> historyOf(TxId tx) {
    List<LogRecord> history = log().read(requireNonNull(tx, "tx"));
    if (history.isEmpty()) {
      throw new IllegalArgumentException("transaction " + tx + " is not known to this log");
    }
    return history;
  }

  private TransactionProtocol<?> protocolOf(TxId tx) {
    try {
      return engine.get().views().reader(historyOf(tx));
    } catch (UnreadableHistoryException unreadable) {
      throw new IllegalStateException(
          "transaction " + tx + " cannot be loaded: " + unreadable.getMessage(), unreadable);
    }
  }

  /** Implements {@code Operator.resolveAll}. */
  public int resolveAll(
      Predicate<ParkedBranch> filter, Resolution.Action action, String by, String why) {
    requireNonNull(filter, "filter");
    requireNonNull(action, "action");
    AuditText.require(by, why, Resolution.TEXT_LENGTH_MAX);
    int resolved = 0;
    List<TxHead> page = list(Set.of(TxHead.Status.PARKED), null, LIMIT_MAX);
    while (!page.isEmpty()) {
      for (TxHead head : page) {
        for (ParkedBranch each : parkedBranches(head)) {
          if (filter.test(each) && tryResolve(each, action, by, why)) {
            resolved++;
          }
        }
      }
      page = list(Set.of(TxHead.Status.PARKED), page.getLast().tx(), LIMIT_MAX);
    }
    return resolved;
  }

  private List<ParkedBranch> parkedBranches(TxHead head) {
    return engine.get().views().of(head.tx()).stream()
        .filter(view -> canLoad(view.history()))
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

  /**
   * Resolves one of many branches. Repeating a request without a valid key needs its own decision.
   */
  private boolean tryResolve(ParkedBranch parked, Resolution.Action action, String by, String why) {
    if (action == Resolution.Action.RETRY
        && Causes.Mark.KEY_EXPIRED.isOn(Causes.decode(parked.cause()).detail())) {
      return false;
    }
    try {
      resolve(parked.tx(), new Resolution(parked.branch(), action, by, why));
      return true;
    } catch (ResolutionRefusedException notApplicable) {
      return false;
    }
  }

  /** Implements {@code Operator.cancel}. */
  public Standing cancel(TxId tx, String by, String why) {
    requireNonNull(tx, "tx");
    AuditText.requireNotBlank(by, why);
    String reason = why + " (by " + by + ")";
    return scheduler.join(engine.get().dispatch(tx, now -> new Input.Cancel(reason, now)));
  }

  /** Implements {@code Operator.canRun}. */
  public boolean canRun(ProtocolId definition) {
    return engine.get().protocols().reads(requireNonNull(definition, "definition"));
  }

  /** Implements {@code Operator.coordinates}. */
  public boolean coordinates(String family) {
    return engine.get().protocols().families().contains(family);
  }

  /** Implements {@code Operator.retryAll}. */
  public int retryAll(TxQuery query, String by, String why) {
    AuditText.require(by, why, Resolution.TEXT_LENGTH_MAX);
    TxQuery parked = query.statuses(Set.of(TxHead.Status.PARKED));
    int retried = 0;
    for (var page = search().find(parked, LIMIT_MAX);
        !page.isEmpty();
        page = search().find(parked.after(page.getLast()), LIMIT_MAX)) {
      for (TxSummary match : page) {
        boolean isRetried = false;
        for (ParkedBranch each : parkedBranches(match.head())) {
          isRetried |= tryResolve(each, Resolution.Action.RETRY, by, why);
        }
        retried += isRetried ? 1 : 0;
      }
    }
    return retried;
  }

  /** Implements {@code Operator.moveTimer}. */
  public Standing moveTimer(TxId tx, String branch, Instant until, String by, String why) {
    requireNonNull(branch, "branch");
    requireNonNull(until, "until");
    AuditText.require(by, why, Resolution.TEXT_LENGTH_MAX);
    byte[] request = asSaga(tx, protocolOf(tx)).moveTimer(branch, until, by, why, log.now());
    return scheduler.join(engine.get().dispatch(tx, now -> new Input.Request(request, now)));
  }

  /** Implements {@code Operator.abandon}. */
  public Standing abandon(TxId tx, String by, String why) {
    AuditText.require(by, why, Resolution.TEXT_LENGTH_MAX);
    SignalTarget<?> sagas = asSaga(tx, engine.get().protocols().all().iterator().next());
    requireUnloadable(tx, historyOf(tx));
    return scheduler.join(
        engine
            .get()
            .endUnloaded(
                tx,
                history -> {
                  requireUnloadable(tx, history);
                  return sagas.abandon(history, by, why, log.now());
                }));
  }

  private void requireUnloadable(TxId tx, List<LogRecord> history) {
    if (history.getLast().kind() == LogRecord.Kind.END) {
      throw new ResolutionRefusedException(
          "transaction " + tx + " has ended; there is nothing left to decide");
    }
    if (canLoad(history)) {
      throw new ResolutionRefusedException(
          "transaction %s: this coordinator can run %s, so cancel or resolve the saga instead; only a saga whose definition is gone can be abandoned"
              .formatted(tx, CurrentVersion.of(history)));
    }
  }

  private boolean canLoad(List<LogRecord> history) {
    try {
      dryRun(
          engine.get().views().reader(history), new Recovery(history, Epoch.NONE, log.now(), true));
      return true;
    } catch (UnreadableHistoryException unreadable) {
      return false;
    }
  }

  /** Makes the checks of a real load, and discards the resulting records and calls. */
  private static <S> void dryRun(TransactionProtocol<S> protocol, Recovery recovery)
      throws UnreadableHistoryException {
    protocol.requireReadable(protocol.recover(recovery, Map.of()).next());
  }

  private static SignalTarget<?> asSaga(TxId tx, TransactionProtocol<?> protocol) {
    if (protocol instanceof SignalTarget<?> saga) {
      return saga;
    }
    throw new RequestRefusedException(
        "transaction %s: %s is not a saga, and only sagas support this action"
            .formatted(tx, protocol.id()));
  }
}
