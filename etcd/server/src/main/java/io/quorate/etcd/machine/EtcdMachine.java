package io.quorate.etcd.machine;

import com.google.protobuf.ByteString;
import io.quorate.core.internal.Internal;
import io.quorate.etcd.api.AlarmResponse;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.LeaseTimeToLiveResponse;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.api.MemberListResponse;
import io.quorate.etcd.store.KeyRange;
import io.quorate.etcd.store.KeySpace;
import io.quorate.etcd.store.Store;
import io.quorate.etcd.store.StoreCodec;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One node: the replicated state, and what each node does with it by itself. It has no thread and
 * no clock of its own: all methods are called on the state machine's thread, but {@link #keys} may
 * be read by any.
 *
 * <p><b>Leases.</b> The leader revokes a lease that has ended by a command that names its term. If
 * another term has begun when the command is applied, it changes nothing: the new leader may have
 * renewed the lease. Nor does it if a command has renewed the lease meanwhile.
 *
 * <p><b>Recovery.</b> After a start the state is that of the last snapshot, and the node cannot
 * tell which entries of its log are committed. It has recovered once a linearizable read has
 * succeeded: then it has everything that it had before the restart.
 *
 * @hidden
 */
@Internal
public final class EtcdMachine implements StateMachine {
  private static final int SNAPSHOT_VERSION = 1;

  /** How many leases are revoked in one tick at most. */
  private static final int REVOKED_MAX = 100;

  /** How many changes one tick looks at to free memory after a compaction. */
  private static final int RECLAIMED_MAX = 20_000;

  private final EtcdState state =
      new EtcdState(
          new LeaseTable.Timer() {
            @Override
            public void begins(LeaseTable.Lease lease) {
              renew(lease);
            }

            @Override
            public void ends(LeaseTable.Lease lease) {
              clock.end(lease.id());
            }
          });

  private final LeaseClock clock = new LeaseClock();
  private final Watches watches;
  private final LongSupplier nanos;
  private final long electionNanos;

  /** Leases that are being revoked. */
  private final Set<Long> revoking = new HashSet<>();

  private @Nullable Group group;
  private RoleChange role = new RoleChange(Role.FOLLOWER, 0, 0);

  /** Whether this node leads, and has applied all commands of earlier leaders. */
  private boolean isReady;

  /** Whether the read of {@link #catchUp} is in flight. */
  private boolean isCatchingUp;

  private final CompletableFuture<Void> recovered = new CompletableFuture<>();

  /**
   * A node with an empty state.
   *
   * @param nanos the time that leases are measured in; never goes back
   * @param electionNanos how long an earlier leader may have gone on
   */
  public EtcdMachine(LongSupplier nanos, long electionNanos) {
    this.nanos = nanos;
    this.electionNanos = electionNanos;
    watches = new Watches(state.keys(), nanos, Watches.PROGRESS_INTERVAL.toNanos(), this::later);
  }

  private void later(Runnable task) {
    if (group == null) {
      task.run();
    } else {
      group.execute(task);
    }
  }

  /** Says who replicates the state; before the first role. */
  public void join(Group itsGroup) {
    group = itsGroup;
  }

  /** All keys; any thread may read the latest ones. */
  public KeySpace keys() {
    return state.keys();
  }

  /** All watchers. */
  public Watches watches() {
    return watches;
  }

  /** All leases. */
  public LeaseTable leases() {
    return state.leases();
  }

  /** All alarms. */
  public AlarmTable alarms() {
    return state.alarms();
  }

  /** The members that have told their names and addresses. */
  public List<Member> members() {
    return state.members();
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    throw new UnsupportedOperationException("a command without its term");
  }

  @Override
  public byte[] apply(long index, long term, ByteBuffer command) {
    if (command.get(command.position()) == Command.LEASE_TIME_TO_LIVE) {
      return timeToLive(command);
    }
    byte[] result = state.apply(term, command);
    watches.applied();
    return result;
  }

  /**
   * Only the leader knows: the member that asks gets the result of the node that it proposed to.
   */
  private byte[] timeToLive(ByteBuffer command) {
    if (!isReady) {
      return Result.refused(EtcdError.LEADER_CHANGED);
    }
    command.get();
    return Result.of(timeToLive(Command.parse(LeaseTimeToLiveRequest.parser(), command)));
  }

  /** How long a lease still lives, as this node measures it; its header has the revision only. */
  public LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(Ranges.header(keys().latest()))
            .setID(request.getID());
    LeaseTable.Lease lease = state.leases().get(request.getID());
    if (lease == null) {
      return response.setTTL(-1).build();
    }
    response
        .setTTL(clock.secondsLeft(lease.id(), nanos.getAsLong()))
        .setGrantedTTL(lease.ttlSeconds());
    if (request.getKeys()) {
      lease.keys().forEach(key -> response.addKeys(ByteString.copyFrom(key)));
    }
    return response.build();
  }

  /**
   * Runs a task once the state is recovered: on the state machine's thread, or immediately if it
   * has been already. Clients must not see the state before that. Any thread may call this.
   */
  public void whenRecovered(Runnable task) {
    var unused = recovered.thenRun(task);
  }

  /** Drops the published members, for a state from which another cluster is restored. */
  public void forgetMembers() {
    state.replaceMembers(List.of());
  }

  /** Whether this node measures the time of leases. */
  public boolean isReady() {
    return isReady;
  }

  private void renew(LeaseTable.Lease lease) {
    clock.begin(lease.id(), lease.ttlSeconds(), nanos.getAsLong(), 0);
  }

  /**
   * Renews a lease, without a command; only for a node that has just been confirmed as leader.
   *
   * @return false if the lease has ended here, or does not exist: then a command has to tell
   */
  public boolean renewHere(long id) {
    LeaseTable.Lease lease = state.leases().get(id);
    if (!isReady || lease == null || clock.isOver(id, nanos.getAsLong())) {
      return false;
    }
    renew(lease);
    return true;
  }

  /** The role of this node has changed. */
  public void roleChanged(RoleChange next) {
    boolean begins =
        next.role() == Role.LEADER && (role.role() != Role.LEADER || role.term() != next.term());
    role = next;
    isReady &= next.role() == Role.LEADER && !begins;
    isCatchingUp = false;
    catchUp();
  }

  /**
   * Starts a linearizable read if this node has yet to recover, or is a new leader: the read
   * completes only after all commands of earlier terms are applied. If it fails, the next tick
   * starts another one.
   */
  private void catchUp() {
    boolean isNeeded =
        role.role() == Role.LEADER ? !isReady : role.leader() != 0 && !recovered.isDone();
    if (group == null || isCatchingUp || !isNeeded) {
      return;
    }
    isCatchingUp = true;
    RoleChange asked = role;
    var unused =
        group
            .read(() -> caughtUp(asked))
            .whenComplete(
                (done, failed) -> {
                  if (failed != null) {
                    later(() -> isCatchingUp = false);
                  }
                });
  }

  private boolean caughtUp(RoleChange asked) {
    if (asked.equals(role) && role.role() == Role.LEADER && !isReady) {
      long now = nanos.getAsLong();
      clock.clear();
      revoking.clear();
      state
          .leases()
          .all()
          .forEach(lease -> clock.begin(lease.id(), lease.ttlSeconds(), now, electionNanos));
      isReady = true;
    }
    return recovered.complete(null);
  }

  /** Whether a lease has ended and is not revoked yet. */
  public boolean hasEndedLeases() {
    return !clock.over(nanos.getAsLong(), 1).isEmpty();
  }

  /** Time has passed. */
  public void tick() {
    state.keys().reclaim(RECLAIMED_MAX);
    watches.tick();
    catchUp();
    if (!isReady || group == null) {
      return;
    }
    List<Long> over = clock.over(nanos.getAsLong(), REVOKED_MAX + revoking.size());
    for (long lease : over) {
      LeaseTable.Lease ended = state.leases().get(lease);
      if (ended != null && revoking.add(lease)) {
        byte[] command =
            Command.expire(
                role.term(),
                ended.renewals(),
                LeaseRevokeRequest.newBuilder().setID(lease).build());
        var unused =
            group
                .propose(command)
                .whenComplete((result, failed) -> later(() -> revoking.remove(lease)));
      }
    }
  }

  @Override
  public View snapshot() {
    Store store = state.keys().keep();
    long[] leases =
        state.leases().all().stream()
            .flatMapToLong(lease -> LongStream.of(lease.id(), lease.ttlSeconds(), lease.renewals()))
            .toArray();
    return new Snapshot(
        store,
        leases,
        MemberListResponse.newBuilder().addAllMembers(state.members()).build(),
        AlarmResponse.newBuilder().addAllAlarms(state.alarms().all(AlarmType.NONE)).build(),
        state.keys());
  }

  /** The state at one index. */
  private record Snapshot(
      Store store, long[] leases, MemberListResponse members, AlarmResponse alarms, KeySpace keys)
      implements View {
    @Override
    public void writeTo(OutputStream out) throws IOException {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(SNAPSHOT_VERSION);
      data.writeInt(leases.length);
      for (long each : leases) {
        data.writeLong(each);
      }
      members.writeDelimitedTo(data);
      alarms.writeDelimitedTo(data);
      StoreCodec.write(store, data);
      data.flush();
    }

    @Override
    public void close() {
      keys.release();
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    int version = data.readInt();
    if (version != SNAPSHOT_VERSION) {
      throw new IOException(
          "snapshot: version %d (expected: %d)".formatted(version, SNAPSHOT_VERSION));
    }
    LeaseTable leases = state.leases();
    leases.clear();
    clock.clear();
    for (int left = data.readInt(); left > 0; left -= 3) {
      leases.add(data.readLong(), data.readLong(), data.readLong());
    }
    state.replaceMembers(MemberListResponse.parseDelimitedFrom(data).getMembersList());
    state.alarms().replace(AlarmResponse.parseDelimitedFrom(data).getAlarmsList());
    Store store = StoreCodec.read(data);
    store.visit(
        KeyRange.ALL,
        store.revision(),
        key -> {
          leases.attach(key);
          return true;
        });
    state.keys().restore(store);
    watches.restored();
  }
}
