package io.quorate.etcdsim;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseKeepAliveResponse;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.PutResponse;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdError;
import io.quorate.etcd.internal.machine.Result;
import io.quorate.etcd.internal.store.Version;
import io.quorate.raft.StateMachine;
import io.quorate.raftsim.Outcome;
import io.quorate.raftsim.RaftSimulation;
import io.quorate.raftsim.SimClient;
import io.quorate.raftsim.Workload;
import io.quorate.raftsim.node.SimMember;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.HistoryRecorder;
import io.quorate.testkit.linearizability.HistoryRecorder.Call;
import io.quorate.testkit.linearizability.Register;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a simulated etcd cluster. They run gets, puts and compare-and-set operations,
 * whose history must be linearizable. They also run multi-key transactions, renew leases, which
 * must not expire early, compact the store, and watch keys while nodes crash and restart. {@link
 * LocalClients} use followers, and a {@link RestoreScenario} ends each run.
 */
final class EtcdWorkload implements Workload {
  private static final int REGISTERS = 3;
  private static final int OPERATIONS_MAX = 1_000_000;
  private static final int SESSIONS_MAX = 4;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /**
   * The minimum lifetime of a one-second lease, given that a node's clock may run three times too
   * fast.
   */
  private static final long LEASE_NANOS_MIN = 300_000_000;

  private final Map<Long, SimulatedEtcd> running = new HashMap<>();
  private final List<WatchSession> sessions = new ArrayList<>();
  private final List<WatchTranscript> transcripts = new ArrayList<>();
  private Consumer<String> onViolation = what -> {};
  private final EventHistory eventHistory = new EventHistory(what -> onViolation.accept(what));
  private final LocalClients local = new LocalClients(running, what -> onViolation.accept(what));
  private long starts;
  private long restoreSeed;
  private long nowNanos;
  private final HistoryRecorder recorder = new HistoryRecorder(OPERATIONS_MAX, () -> nowNanos);

  /** The values of rejected transactions, which must never be stored. */
  private final Set<Long> refused = new HashSet<>();

  private long operations;
  private long leases;

  /** When the last successful renewal of each lease was requested. */
  private final Map<Long, Long> renewals = new HashMap<>();

  /** The latest revision that a client has received. */
  private long latestRevision = 1;

  private EtcdWorkload() {}

  static RaftSimulation simulation() {
    EtcdWorkload workload = new EtcdWorkload();
    return RaftSimulation.ofMembers(workload::start).workload(workload);
  }

  private SimulatedEtcd start(SimMember member) {
    return new SimulatedEtcd(
        member, eventHistory, running, new SplittableRandom(++starts).nextLong());
  }

  @Override
  public void begin(Consumer<String> listener) {
    onViolation = listener;
  }

  @Override
  public void next(SimClient client) {
    nowNanos = client.nowNanos();
    SplittableRandom random = client.random();
    if (!sessions.isEmpty() && random.nextBoolean()) {
      sessions.get(random.nextInt(sessions.size())).step();
    }
    if (restoreSeed == 0) {
      restoreSeed = random.nextLong();
    }
    if (random.nextInt(3) == 0) {
      local.next(random, ++operations);
    }
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> get(client);
      case 5, 6, 7, 8 -> put(client);
      case 9, 10, 11 -> compareAndPut(client);
      case 12, 13, 14 -> writeSeveral(client);
      case 15 -> compact(client);
      case 16, 17 -> renew(client);
      default -> watch(client);
    }
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString register(int key) {
    return bytes("r" + key);
  }

  private Call call(
      SimClient client, int key, String op, @Nullable Object argument, @Nullable Object expected) {
    return recorder.invoke(client.id(), "r" + key, op, argument, expected);
  }

  private void record(
      SimClient client, Call call, Outcome outcome, Function<byte[], @Nullable Object> decoder) {
    nowNanos = client.nowNanos();
    switch (outcome) {
      case Outcome.Done done -> call.ok(decoder.apply(done.result()));
      case Outcome.NotDone no -> call.failed();
      case Outcome.Unknown unknown -> call.unknown();
    }
  }

  /** Checks that a response is no older than the latest revision at the start of its operation. */
  private void checkRevision(long before, long revision) {
    if (revision < before) {
      onViolation.accept(
          "a response has revision %d, although %d was returned earlier"
              .formatted(revision, before));
    }
    latestRevision = Math.max(latestRevision, revision);
  }

  private <T> T read(byte[] result, Parser<T> parser) {
    return Result.read(result, parser);
  }

  private void get(SimClient client) {
    int key = client.random().nextInt(REGISTERS);
    long before = latestRevision;
    Call call = call(client, key, Register.GET, null, null);
    client.read(
        machine -> value(machine, key),
        outcome ->
            record(
                client,
                call,
                outcome,
                result -> {
                  ByteBuffer found = ByteBuffer.wrap(result);
                  checkRevision(before, found.getLong());
                  return found.hasRemaining() ? found.getLong() : null;
                }));
  }

  private static byte[] value(StateMachine machine, int key) {
    var store = ((SimulatedEtcd) machine).machine().keys().latest();
    Version found = store.get(register(key).toByteArray());
    ByteBuffer result = ByteBuffer.allocate(found == null ? Long.BYTES : 2 * Long.BYTES);
    result.putLong(store.revision());
    if (found != null) {
      result.putLong(Long.parseLong(ByteString.copyFrom(found.value()).toStringUtf8()));
    }
    return result.array();
  }

  private static RequestOp put(ByteString key, long value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(bytes(Long.toString(value))))
        .build();
  }

  private void put(SimClient client) {
    int key = client.random().nextInt(REGISTERS);
    long value = ++operations;
    long before = latestRevision;
    Call call = call(client, key, Register.PUT, value, null);
    client.propose(
        Command.of(put(register(key), value).getRequestPut()),
        outcome ->
            record(
                client,
                call,
                outcome,
                result -> {
                  checkRevision(
                      before + 1, read(result, PutResponse.parser()).getHeader().getRevision());
                  return null;
                }));
  }

  /** Compares with a value that the register may have had lately. */
  private void compareAndPut(SimClient client) {
    int key = client.random().nextInt(REGISTERS);
    long value = ++operations;
    long expected = Math.max(1, value - client.random().nextInt(1, 12));
    Compare compare =
        Compare.newBuilder()
            .setKey(register(key))
            .setTarget(Compare.CompareTarget.VALUE)
            .setValue(bytes(Long.toString(expected)))
            .build();
    Call call = call(client, key, Register.CAS, value, expected);
    client.propose(
        Command.of(
            TxnRequest.newBuilder()
                .addCompare(compare)
                .addSuccess(put(register(key), value))
                .build()),
        outcome ->
            record(
                client,
                call,
                outcome,
                result -> read(result, TxnResponse.parser()).getSucceeded()));
  }

  /** Runs a multi-key transaction. If one of its requests fails, none may take effect. */
  private void writeSeveral(SimClient client) {
    SplittableRandom random = client.random();
    long before = operations;
    TxnRequest.Builder request = TxnRequest.newBuilder();
    for (int key = 0; key < 3; key++) {
      if (random.nextInt(3) == 0) {
        request.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(bytes("s" + key));
      } else {
        request.addSuccess(put(bytes("s" + key), ++operations));
      }
    }
    if (random.nextInt(4) == 0) {
      request
          .addSuccessBuilder()
          .setRequestRange(
              RangeRequest.newBuilder()
                  .setKey(bytes("s"))
                  .setRevision(latestRevision - random.nextInt(9)));
    }
    long last = operations;
    client.propose(
        Command.of(request.build()),
        outcome -> {
          if (outcome instanceof Outcome.NotDone
              || (outcome instanceof Outcome.Done done && isRefused(done.result()))) {
            LongStream.rangeClosed(before + 1, last).forEach(refused::add);
          }
        });
  }

  private static boolean isRefused(byte[] result) {
    try {
      return Result.read(result, TxnResponse.parser()) == null;
    } catch (EtcdError.Refused why) {
      return true;
    }
  }

  private void compact(SimClient client) {
    long revision = latestRevision - client.random().nextInt(12);
    client.propose(
        Command.of(CompactionRequest.newBuilder().setRevision(revision).build()), outcome -> {});
  }

  /**
   * Grants a lease, attaches a key to it, or renews it through the log or locally at the leader.
   */
  private void renew(SimClient client) {
    SplittableRandom random = client.random();
    long id = Math.max(1, leases - random.nextInt(3));
    long requestedNanos = client.nowNanos();
    switch (random.nextInt(6)) {
      case 0 ->
          client.propose(
              Command.of(LeaseGrantRequest.newBuilder().setID(++leases).setTTL(1).build()),
              outcome -> {});
      case 1 ->
          client.propose(
              Command.of(PutRequest.newBuilder().setKey(bytes("lease" + id)).setLease(id).build()),
              outcome -> {});
      case 2, 3 ->
          client.propose(
              Command.of(LeaseKeepAliveRequest.newBuilder().setID(id).build()),
              outcome -> {
                if (outcome instanceof Outcome.Done done
                    && read(done.result(), LeaseKeepAliveResponse.parser()).getTTL() > 0) {
                  renewed(id, requestedNanos);
                }
              });
      default ->
          client.read(
              machine ->
                  new byte[] {(byte) (((SimulatedEtcd) machine).machine().renewHere(id) ? 1 : 0)},
              outcome -> {
                if (outcome instanceof Outcome.Done done && done.result()[0] == 1) {
                  renewed(id, requestedNanos);
                }
              });
    }
  }

  /**
   * Records a successful renewal, whose TTL counts at the earliest from the time of its request.
   */
  private void renewed(long lease, long requestedNanos) {
    renewals.merge(lease, requestedNanos, Math::max);
  }

  private void watch(SimClient client) {
    SplittableRandom random = client.random();
    long from = 0;
    if (sessions.size() == SESSIONS_MAX) {
      WatchSession old = sessions.remove(random.nextInt(SESSIONS_MAX));
      from = old.end();
      transcripts.add(old.transcript());
    }
    if (random.nextInt(8) == 0) {
      from = Math.max(from, latestRevision + random.nextInt(20)); // A future revision.
    }
    ByteString key = random.nextBoolean() ? ZERO : bytes("s");
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(key.equals(ZERO) ? ZERO : bytes("t"))
            .setStartRevision(from)
            .setPrevKv(random.nextBoolean())
            .setFragment(random.nextBoolean());
    if (random.nextInt(4) == 0) {
      request.addFiltersValue(random.nextInt(2));
    }
    SplittableRandom sessionRandom = random.split();
    client.read(
        machine -> {
          sessions.add(new WatchSession((SimulatedEtcd) machine, request.build(), sessionRandom));
          return new byte[0];
        },
        outcome -> {});
  }

  /** Called once, after the nodes have converged. */
  @Override
  public History history() {
    for (WatchSession each : sessions) {
      each.finish();
      transcripts.add(each.transcript());
    }
    sessions.clear();
    eventHistory.events().stream()
        .map(event -> event.getKv().getValue().toStringUtf8())
        .filter(value -> !value.isEmpty() && refused.contains(Long.parseLong(value)))
        .forEach(value ->
            onViolation.accept(
                "value %s was stored although its transaction was rejected".formatted(value)));
    WatchChecker checker = new WatchChecker(eventHistory.events(), false);
    for (WatchTranscript each : transcripts) {
      Optional<Guarantee> violated = checker.check(each);
      violated.ifPresent(guarantee ->
          onViolation.accept(
              "a watcher violates the guarantee %s: %s"
                  .formatted(guarantee, checker.describe(each))));
      checkProgress(each);
    }
    renewals.forEach((lease, requestedNanos) -> {
      Long end = eventHistory.endOf(lease);
      if (end != null && end < requestedNanos + LEASE_NANOS_MIN) {
        onViolation.accept(
            "lease %d expired too early: at %d ms, although it was renewed at %d ms"
                .formatted(lease, end / 1_000_000, requestedNanos / 1_000_000));
      }
    });
    new RestoreScenario(restoreSeed).run().ifPresent(onViolation);
    return recorder.history();
  }

  /**
   * Checks that progress notifications do not lag behind the watch's start revision. A client that
   * resumed from such a notification would receive events that it never requested.
   */
  private void checkProgress(WatchTranscript watcher) {
    long start = watcher.request().getStartRevision();
    for (WatchResponse each : watcher.responses()) {
      long revision = each.getHeader().getRevision();
      if (!each.getCreated() && each.getEventsCount() == 0 && revision < start - 1) {
        onViolation.accept(
            "a watcher that starts at revision %d received a progress notification for the earlier revision %d"
                .formatted(start, revision));
      }
    }
  }
}
