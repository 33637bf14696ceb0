package io.quorate.raftsim;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.StateMachine;
import io.quorate.raft.session.SessionMachine;
import io.quorate.testkit.linearizability.History;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a workload through a {@link SessionMachine}, and retries commands whose outcome is unknown.
 * The workload sees one operation, so its checks fail if a command takes effect twice.
 */
final class SessionWorkload implements Workload {
  private static final byte OPEN = 1;
  private static final byte CALL = 2;
  private static final byte APPLIED = 0;
  private static final byte NO_SESSION = 2;
  private static final int ATTEMPTS_MAX = 8;

  private final Workload inner;
  private final int sessionsMax;
  private final Map<Integer, Session> sessions = new HashMap<>();
  private final IdentityHashMap<StateMachine, StateMachine> wrapped = new IdentityHashMap<>();
  private Consumer<String> onViolation = what -> {};

  SessionWorkload(Workload inner, int sessionsMax) {
    this.inner = inner;
    this.sessionsMax = sessionsMax;
  }

  StateMachine wrap(StateMachine machine) {
    StateMachine wrapper =
        machine instanceof DurableStateMachine durable
            ? SessionMachine.durable(durable, sessionsMax)
            : new SessionMachine(machine, sessionsMax);
    wrapped.put(wrapper, machine);
    return wrapper;
  }

  @Override
  public void begin(Consumer<String> onViolation) {
    this.onViolation = onViolation;
    inner.begin(onViolation);
  }

  @Override
  public void next(SimClient client) {
    sessions.computeIfAbsent(client.id(), id -> new Session(client)).next();
  }

  @Override
  public History history() {
    return inner.history();
  }

  /**
   * Reimplements the client side of the session protocol, because the production client needs real
   * threads.
   */
  private final class Session implements SimClient {
    private final SimClient client;
    private long id;
    private long number;
    private @Nullable Runnable retry;

    Session(SimClient client) {
      this.client = client;
    }

    void next() {
      Runnable due = retry;
      retry = null;
      if (due != null) {
        due.run();
      } else if (id == 0 || random().nextInt(50) == 0) {
        client.propose(new byte[] {OPEN}, this::opened);
      } else {
        inner.next(this);
      }
    }

    private void opened(Outcome outcome) {
      if (outcome instanceof Outcome.Done(byte[] reply)) {
        id = ByteBuffer.wrap(reply).getLong(1);
      }
    }

    @Override
    public void propose(byte[] command, Consumer<Outcome> then) {
      ByteBuffer call = ByteBuffer.allocate(1 + 3 * Long.BYTES + command.length);
      number++;
      attempt(
          call.put(CALL).putLong(id).putLong(number).putLong(number - 1).put(command).array(),
          1,
          then);
    }

    private void attempt(byte[] call, int attempt, Consumer<Outcome> then) {
      client.propose(
          call,
          outcome -> {
            boolean isReplyLost = random().nextInt(10) == 0;
            if (outcome instanceof Outcome.Done(byte[] reply) && !isReplyLost) {
              then.accept(decode(reply));
            } else if (attempt == 1 && outcome instanceof Outcome.NotDone) {
              then.accept(outcome);
            } else if (attempt == ATTEMPTS_MAX) {
              then.accept(new Outcome.Unknown());
            } else {
              retry = () -> attempt(call, attempt + 1, then);
            }
          });
    }

    private Outcome decode(byte[] reply) {
      if (reply[0] == APPLIED) {
        return new Outcome.Done(SessionMachine.plainResult(reply));
      }
      if (reply[0] != NO_SESSION) {
        onViolation.accept(
            "call %d of session %d is refused with code %d".formatted(number, id, reply[0]));
      }
      id = 0;
      return new Outcome.Unknown();
    }

    @Override
    public void read(Function<StateMachine, byte[]> lookup, Consumer<Outcome> then) {
      client.read(machine -> lookup.apply(wrapped.getOrDefault(machine, machine)), then);
    }

    @Override
    public int id() {
      return client.id();
    }

    @Override
    public SplittableRandom random() {
      return client.random();
    }

    @Override
    public long nowNanos() {
      return client.nowNanos();
    }
  }
}
