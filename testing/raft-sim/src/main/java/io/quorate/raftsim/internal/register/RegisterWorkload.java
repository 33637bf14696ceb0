package io.quorate.raftsim.internal.register;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raftsim.Outcome;
import io.quorate.raftsim.SimClient;
import io.quorate.raftsim.Workload;
import io.quorate.raftsim.node.SimMember;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.HistoryRecorder;
import io.quorate.testkit.linearizability.HistoryRecorder.Call;
import io.quorate.testkit.linearizability.Register;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A workload of writes, compare-and-set operations and reads on registers, which checks each
 * result. Register versions make these checks cheap. An operation that starts after version v was
 * observed must not see an older version, and a write must create a newer one. Each version has one
 * value, and a rejected operation is never applied.
 */
public final class RegisterWorkload implements Workload {
  private static final int KEYS = 4;

  /** The capacity of the history, which is more than any run needs. */
  private static final int OPERATIONS_MAX = 1_000_000;

  private final Map<Long, Long> values = new HashMap<>();
  private final long[] latestVersions = new long[KEYS];
  private final Set<Long> rejected = new HashSet<>();
  private final Set<Long> applied = new HashSet<>();
  private Consumer<String> onViolation = what -> {};
  private long operations;

  /** The register of the last write. */
  private int lastWrittenKey;

  private long nowNanos;
  private final HistoryRecorder recorder = new HistoryRecorder(OPERATIONS_MAX, () -> nowNanos);

  @Override
  public void begin(Consumer<String> listener) {
    onViolation = listener;
  }

  /** Creates a state machine whose operations this workload checks. */
  public RegisterMachine machine() {
    return new RegisterMachine(this::applied);
  }

  /** Returns a state machine that keeps the registers in the store of its node. */
  public DurableStateMachine durableMachine(SimMember member) {
    return new DurableRegisters(machine(), member);
  }

  private void applied(long operation) {
    applied.add(operation);
    if (rejected.contains(operation)) {
      onViolation.accept(
          "operation %d is applied, but was reported as refused".formatted(operation));
    }
  }

  @Override
  public void next(SimClient client) {
    boolean read = client.random().nextInt(3) == 0;
    // Read the register of the last write often: a stale read is detected there.
    int key =
        read && client.random().nextBoolean() ? lastWrittenKey : client.random().nextInt(KEYS);
    long before = latestVersions[key];
    if (read) {
      Call call = call(client, key, Register.GET, null, null);
      client.read(
          machine ->
              (machine instanceof DurableRegisters durable
                      ? durable.registers()
                      : (RegisterMachine) machine)
                  .read(key),
          outcome -> {
            record(client, call, outcome, result -> valueOrNull(result.getLong(Long.BYTES)));
            checkRead(key, before, outcome);
          });
      return;
    }
    long operation = ++operations;
    boolean compare = client.random().nextInt(3) == 0;
    int padding = client.random().nextInt(client.random().nextInt(6) == 0 ? 900 : 60);
    Call call =
        compare
            ? call(client, key, Register.CAS, operation, valueOrNull(valueAt(key, before)))
            : call(client, key, Register.PUT, operation, null);
    client.propose(
        RegisterMachine.command(operation, key, compare ? before : -1, operation, padding),
        outcome -> {
          record(client, call, outcome, result -> compare ? result.get(2 * Long.BYTES) == 1 : null);
          checkWrite(operation, key, before, compare, outcome);
        });
  }

  private Call call(
      SimClient client, int key, String op, @Nullable Object argument, @Nullable Object expected) {
    nowNanos = client.nowNanos();
    return recorder.invoke(client.id(), "r" + key, op, argument, expected);
  }

  private void record(
      SimClient client,
      Call call,
      Outcome outcome,
      Function<ByteBuffer, @Nullable Object> decoder) {
    nowNanos = client.nowNanos();
    switch (outcome) {
      case Outcome.Done done -> call.ok(decoder.apply(ByteBuffer.wrap(done.result())));
      case Outcome.NotDone no -> call.failed();
      case Outcome.Unknown unknown -> call.unknown();
    }
  }

  /** Each operation writes a unique value other than 0, so that each version has its own value. */
  private long valueAt(int key, long version) {
    return version == 0 ? 0 : requireNonNull(values.get(version * KEYS + key));
  }

  private static @Nullable Object valueOrNull(long value) {
    return value == 0 ? null : value;
  }

  @Override
  public History history() {
    return recorder.history();
  }

  private void checkRead(int key, long before, Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      ByteBuffer result = ByteBuffer.wrap(done.result());
      long version = result.getLong();
      observe(key, version, result.getLong());
      if (version < before) {
        onViolation.accept(
            "register %d is read at version %d, although version %d was observed before the operation began"
                .formatted(key, version, before));
      }
    }
  }

  private void checkWrite(long operation, int key, long before, boolean compare, Outcome outcome) {
    switch (outcome) {
      case Outcome.Done done -> {
        ByteBuffer result = ByteBuffer.wrap(done.result());
        long version = result.getLong();
        long value = result.getLong();
        boolean changed = result.get() == 1;
        if (changed) {
          lastWrittenKey = key;
        }
        observe(key, version, value);
        if (version < before || (changed && version == before)) {
          onViolation.accept(
              "register %d is written at version %d, although version %d was observed before the operation began"
                  .formatted(key, version, before));
        }
        if (changed != (value == operation) || (changed && compare && version != before + 1)) {
          onViolation.accept(
              "operation %d got the result of another operation".formatted(operation));
        }
      }
      case Outcome.NotDone no -> {
        rejected.add(operation);
        if (applied.contains(operation)) {
          onViolation.accept(
              "operation %d was applied, but is reported as refused".formatted(operation));
        }
      }
      case Outcome.Unknown unknown -> {}
    }
  }

  private void observe(int key, long version, long value) {
    latestVersions[key] = Math.max(latestVersions[key], version);
    Long other = values.putIfAbsent(version * KEYS + key, value);
    if (other != null && other != value) {
      onViolation.accept(
          "version %d of register %d has two values, %d and %d"
              .formatted(version, key, other, value));
    }
  }
}
