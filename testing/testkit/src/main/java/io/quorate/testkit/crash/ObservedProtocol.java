package io.quorate.testkit.crash;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Instant;
import java.util.Map;

/**
 * The protocol under test as the runtime sees it. It traces the inputs, passes the transitions to
 * the simulator, and reports an exception as a violation. Optional methods that serve operators,
 * telemetry and thread management keep their defaults.
 */
final class ObservedProtocol<S> implements TransactionProtocol<S> {
  private interface Step<S> {
    Transition<S> make() throws UnreadableHistoryException;
  }

  private final Run<S> run;
  private final SimProcess<S> process;
  private final TransactionProtocol<S> protocol;

  ObservedProtocol(Run<S> run, SimProcess<S> process) {
    this.run = run;
    this.process = process;
    this.protocol = run.protocol();
  }

  @Override
  public Transition<S> begin(
      TxId tx, byte[] input, Epoch epoch, Instant now, Map<String, TxId> busyLocks) {
    return observe("begin", busyLocks, () -> protocol.begin(tx, input, epoch, now, busyLocks));
  }

  @Override
  public Transition<S> recover(Recovery recovery, Map<String, TxId> busyLocks) {
    process.port().current().onLastRecord(recovery.history().getLast());
    return observe("recover", busyLocks, () -> protocol.recover(recovery, busyLocks));
  }

  @Override
  public Transition<S> recoverSuspect(Recovery recovery, Map<String, TxId> busyLocks) {
    if (!run.settings().detectsCrashLoops()) {
      return recover(recovery, busyLocks);
    }
    process.port().current().onLastRecord(recovery.history().getLast());
    return observe("recover", busyLocks, () -> protocol.recoverSuspect(recovery, busyLocks));
  }

  @Override
  public Transition<S> step(S state, Input input, Map<String, TxId> busyLocks) {
    // With busy locks, the runtime is repeating an input that is already in the trace.
    String name = busyLocks.isEmpty() ? traceInput(input) : process.port().current().input();
    return observe(name, busyLocks, () -> protocol.step(state, input, busyLocks));
  }

  /** Adds an input to the trace and returns its name. */
  private String traceInput(Input input) {
    if (input instanceof Input.Reply reply) {
      String call = SentCall.name(reply.call());
      run.note(
          process.name(),
          "reply",
          SentCall.key(reply.call()),
          () -> call + ": " + Network.describe(reply.verdict()));
      return "reply " + call;
    }
    TxId tx = process.port().current().tx();
    if (input instanceof Input.Request) {
      return "message";
    }
    if (input instanceof Input.Cancel) {
      run.note("caller", "cancel", 0, tx::value);
      return "cancel";
    }
    run.note(process.name(), "tick", 0, tx::value);
    return "tick";
  }

  private Transition<S> observe(String input, Map<String, TxId> busyLocks, Step<S> step) {
    SimMailbox<S> mailbox = process.port().current();
    try {
      if (busyLocks.isEmpty()) {
        run.countStep(mailbox.tx());
      }
      Transition<S> transition = make(mailbox.tx(), input, step);
      mailbox.onProposed(input, transition);
      return transition;
    } catch (RequestRefusedException refused) {
      run.note(process.name(), "refused", 0, () -> String.valueOf(refused.getMessage()));
      throw refused;
    } catch (RuntimeException | Error failed) {
      run.fail(failed);
      throw failed;
    }
  }

  private Transition<S> make(TxId tx, String input, Step<S> step) {
    try {
      return step.make();
    } catch (UnreadableHistoryException | RuntimeException thrown) {
      if (thrown instanceof RequestRefusedException refused && input.equals("message")) {
        throw refused;
      }
      throw run.stuck(tx, "failed to process " + input + ": " + thrown);
    }
  }

  @Override
  public void requireReadable(S state) throws UnreadableHistoryException {
    // Stub participants return placeholders, which the protocol's codecs cannot decode.
    if (run.settings().work().performing()) {
      protocol.requireReadable(state);
    }
  }

  @Override
  public ProtocolId id() {
    return protocol.id();
  }

  @Override
  public boolean reads(ProtocolId other) {
    return protocol.reads(other);
  }

  @Override
  public LogRecord enlist(TxId tx, byte[] input, Instant now) {
    return protocol.enlist(tx, input, now);
  }

  @Override
  public byte[] input(LogRecord begin) throws UnreadableHistoryException {
    return protocol.input(begin);
  }

  @Override
  public Standing standing(S state) {
    return protocol.standing(state);
  }

  @Override
  public Standing standing(Recovery recovery) throws UnreadableHistoryException {
    return protocol.standing(recovery);
  }

  @Override
  public Verdict perform(S state, Call call) {
    return protocol.perform(state, call);
  }
}
