package io.quorate.raft.internal.replica;

import io.quorate.raft.core.Effects;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.transport.Transport;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries out the effects of the consensus core. */
final class ReplicaEffects implements Effects {
  private final Replica replica;
  private final int group;
  private final RaftCore core;
  private final ReplicaStore store;
  private final Uploads uploads;
  private final Transport transport;
  private final Lanes lanes;
  private final Map<Long, AppendQueue> appends = new HashMap<>();

  ReplicaEffects(
      Replica replica,
      int group,
      RaftCore core,
      ReplicaStore store,
      Uploads uploads,
      Transport transport,
      Lanes lanes) {
    this.replica = replica;
    this.group = group;
    this.core = core;
    this.store = store;
    this.uploads = uploads;
    this.transport = transport;
    this.lanes = lanes;
  }

  @Override
  public void hardState(long write, HardState state) {
    store.hardState(write, state);
    replica.wrote();
  }

  @Override
  public void append(long write, EntryBatch batch) {
    store.append(write, batch);
    replica.wrote();
    replica.appended(batch);
  }

  @Override
  public void truncate(long write, long firstIndex) {
    store.truncate(write, firstIndex);
    replica.wrote();
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    store.installSnapshot(write, mark);
    replica.wrote();
    replica.restoreFrom(mark);
  }

  @Override
  public void send(long to, Message message) {
    transport.send(group, to, message, replica.stamp());
  }

  @Override
  public void sendAppend(
      long to,
      long term,
      long previousIndex,
      long previousTerm,
      long lastIndex,
      long commitIndex,
      long boot) {
    appends
        .computeIfAbsent(to, this::newQueue)
        .add(
            new AppendQueue.Header(term, previousIndex, previousTerm, lastIndex, commitIndex, boot),
            previousIndex < lastIndex ? store.range(previousIndex + 1, lastIndex) : null);
  }

  private AppendQueue newQueue(long to) {
    return new AppendQueue(
        lanes,
        append -> {
          // A leader never truncates its log in its own term, so these are still its entries.
          if (core.isLeader() && core.term() == append.term()) {
            send(to, append);
          }
        },
        () -> replica.step(new Input.Unreachable(to)));
  }

  /**
   * Loads entries, synchronously if they are cached and otherwise from disk in the background. Both
   * callbacks run on the event loop.
   */
  void load(
      long first, long last, Consumer<List<EntryBatch>> loaded, Consumer<IOException> failed) {
    load(lanes, store.range(first, last), loaded, failed);
  }

  static void load(
      Lanes lanes,
      ReplicaStore.@Nullable Entries entries,
      Consumer<List<EntryBatch>> loaded,
      Consumer<IOException> failed) {
    if (entries == null) {
      loaded.accept(List.of());
      return;
    }
    if (entries.isAtHand()) {
      try {
        loaded.accept(entries.read());
      } catch (IOException e) {
        lanes.loop().execute(() -> failed.accept(e));
      }
      return;
    }
    lanes
        .slow()
        .execute(() -> {
          try {
            List<EntryBatch> batches = entries.read();
            lanes.loop().execute(() -> loaded.accept(batches));
          } catch (IOException e) {
            lanes.loop().execute(() -> failed.accept(e));
          }
        });
  }

  @Override
  public void sendSnapshot(long to, long term, long minimumIndex, long boot) {
    uploads.start(to, term, minimumIndex, boot);
  }

  @Override
  public void apply(long index) {
    replica.applyTo(index);
  }

  @Override
  public void readReady(long read, long index) {
    replica.readReady(read, index);
  }

  @Override
  public void readRefused(long read, Refusal why) {
    replica.readRefused(read, why);
  }

  @Override
  public void refused(Refusal why) {
    replica.refused(why);
  }

  @Override
  public void compact(long index) {
    store.compact(index);
  }

  @Override
  public void doubtOver(long write) {
    store.doubtOver(write);
    replica.wrote();
  }

  @Override
  public void sendStart(long to, StartMessage message) {
    transport.sendStart(group, to, message, replica.stamp());
  }

  @Override
  public void starts(long write, Starts starts) {
    store.starts(write, starts);
    replica.wrote();
  }

  @Override
  public void role(RoleChange change) {
    if (change.role() != Role.LEADER) {
      appends.clear();
    }
    replica.roleChanged(change);
  }
}
