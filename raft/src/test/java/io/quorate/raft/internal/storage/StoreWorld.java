package io.quorate.raft.internal.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Restored;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.StorageException;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture that runs a store on simulated disks alongside an in-memory model. The model
 * records the state of each group after every write. {@link #reopen} checks that the recovered
 * state is one of those, and no older than the last write reported as durable.
 */
final class StoreWorld {
  static final Membership MEMBERS = Membership.of(1, 2, 3);
  static final SnapshotMark BEGINNING = SnapshotMark.beginning(MEMBERS);
  static final RaftStoreConfig SMALL =
      new RaftStoreConfig(
          WalConfig.defaults()
              .segmentBytes(16 << 10)
              .queueBytesMax(8 << 10)
              .recordBytesMax(3 << 10)
              .freeBytesMin(0),
          2 << 10);

  /** The expected state of a group after a write. */
  record ModelState(long write, HardState hardState, List<EntryBatch> log, SnapshotMark snapshot) {}

  /** A group's stores and the model of its expected state. */
  static final class Group {
    final int number;
    SimDisk snapshotDisk = new SimDisk();
    @Nullable GroupStore store;
    @Nullable SnapshotStore snapshots;
    long write;
    HardState hardState = HardState.NONE;
    List<EntryBatch> log = new ArrayList<>();
    SnapshotMark snapshot = BEGINNING;

    /** The states since the group was last opened, starting with the recovered one. */
    List<ModelState> past = new ArrayList<>();

    /** The index in {@link #past} of the latest state that the store reported as durable. */
    int durable;

    long boot;
    int notifications;

    Group(int number) {
      this.number = number;
      recordState();
    }

    GroupStore store() {
      return requireNonNull(store, "store");
    }

    SnapshotStore snapshots() {
      return requireNonNull(snapshots, "snapshots");
    }

    long lastIndex() {
      return log.isEmpty() ? snapshot.index() : log.getLast().lastIndex();
    }

    void recordState() {
      past.add(new ModelState(write, hardState, List.copyOf(log), snapshot));
    }
  }

  final RaftStoreConfig config;
  SimDisk disk = new SimDisk();
  @Nullable RaftStore store;
  final TreeMap<Integer, Group> groups = new TreeMap<>();
  long nanos;
  long seed = 1;

  StoreWorld(RaftStoreConfig config, int... numbers) {
    this.config = config;
    for (int number : numbers) {
      groups.put(number, new Group(number));
    }
  }

  static StoreWorld opened(int... numbers) {
    StoreWorld world = new StoreWorld(SMALL, numbers);
    world.open();
    return world;
  }

  RaftStore store() {
    return requireNonNull(store, "store");
  }

  Group group(int number) {
    return requireNonNull(groups.get(number), "group");
  }

  void openStore() {
    store = RaftStore.open(disk, config, WalRuntime.inline(() -> nanos, seed++));
  }

  void openGroup(Group group) {
    group.snapshots = SnapshotStore.open(group.snapshotDisk, 64);
    group.store =
        store().open(group.number, BEGINNING, group.snapshots, () -> group.notifications++);
  }

  /** Resets the model's history to the current state, which opening the group has made durable. */
  private static void start(Group group) {
    group.boot = group.store().restored().boot();
    group.write = 0;
    group.past.clear();
    group.recordState();
    group.durable = 0;
  }

  /** Opens a new or cleanly closed store and all its groups, without checking their state. */
  void open() {
    openStore();
    for (Group group : groups.values()) {
      openGroup(group);
      start(group);
    }
  }

  void hardState(int number, long term, long vote) {
    Group group = group(number);
    group.hardState = new HardState(term, vote);
    group.write++;
    group.recordState();
    group.store().hardState(group.write, group.hardState);
  }

  static EntryBatch batch(long term, long first, int count, int bytes) {
    byte[] contents = new byte[bytes];
    Arrays.fill(contents, (byte) (term * 31 + first));
    return new EntryBatch(term, first, new Payload.Commands(count, ByteBuffer.wrap(contents)));
  }

  /** Appends a batch of the current term. */
  void append(int number, int count, int bytes) {
    Group group = group(number);
    append(number, batch(group.hardState.term(), group.lastIndex() + 1, count, bytes));
  }

  void append(int number, EntryBatch batch) {
    Group group = group(number);
    group.log.add(batch);
    group.write++;
    group.recordState();
    group.store().append(group.write, batch);
  }

  void truncate(int number, long firstIndex) {
    Group group = group(number);
    group.log.removeIf(each -> each.firstIndex() >= firstIndex);
    group.write++;
    group.recordState();
    group.store().truncate(group.write, firstIndex);
  }

  void compact(int number, long index) {
    Group group = group(number);
    group.store().compact(index);
  }

  /** Writes a snapshot of the last entry at or before {@code index}. */
  SnapshotMark takeSnapshot(int number, long index, int bytes) {
    Group group = group(number);
    EntryBatch last =
        group.log.stream()
            .filter(each -> each.lastIndex() <= index)
            .reduce((a, b) -> b)
            .orElseThrow();
    SnapshotMark mark = new SnapshotMark(last.lastIndex(), last.term(), MEMBERS);
    writeSnapshot(group.snapshots(), mark, bytes);
    group.snapshot = mark;
    return mark;
  }

  static void writeSnapshot(SnapshotStore snapshots, SnapshotMark mark, int bytes) {
    try (SnapshotWriter writer = snapshots.write(mark)) {
      writer.write(ByteBuffer.wrap(contents(mark, bytes)));
      writer.finish();
    }
  }

  static byte[] contents(SnapshotMark mark, int bytes) {
    byte[] contents = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      contents[i] = (byte) (mark.index() * 7 + i);
    }
    return contents;
  }

  void install(int number, SnapshotMark mark) {
    Group group = group(number);
    group.log.clear();
    group.snapshot = mark;
    group.write++;
    // Update the model first, because recovery uses a stored snapshot even if it was never
    // installed.
    group.recordState();
    writeSnapshot(group.snapshots(), mark, 100);
    group.store().installSnapshot(group.write, mark);
  }

  /** Makes all writes durable. */
  void sync() {
    groups.values().forEach(group -> group.store().flush());
    store().pump();
    store().pump();
    groups.values().forEach(StoreWorld::updateDurable);
    store()
        .failure()
        .ifPresent(failed -> {
          throw failed;
        });
    for (Group group : groups.values()) {
      assertThat(group.store().persistedUpTo()).isEqualTo(group.write);
    }
  }

  /** Updates the model with the writes that the store reports as durable. */
  static void updateDurable(Group group) {
    long write = group.store().persistedUpTo();
    while (group.durable + 1 < group.past.size()
        && group.past.get(group.durable + 1).write() <= write) {
      group.durable++;
    }
  }

  /** Returns an unopened copy of the model that uses the given disks. */
  StoreWorld fork(SimDisk disk, UnaryOperator<SimDisk> snapshotDisk) {
    StoreWorld fork = new StoreWorld(config);
    fork.disk = disk;
    fork.seed = seed + 100;
    groups.forEach((number, group) -> {
      Group forked = new Group(number);
      forked.snapshotDisk = snapshotDisk.apply(group.snapshotDisk);
      forked.hardState = group.hardState;
      forked.log = new ArrayList<>(group.log);
      forked.snapshot = group.snapshot;
      forked.past = new ArrayList<>(group.past);
      forked.durable = group.durable;
      forked.boot = group.boot;
      fork.groups.put(number, forked);
    });
    return fork;
  }

  void close() {
    store().close();
    store = null;
  }

  /** Shuts down cleanly, simulates a power loss, and reopens the store. */
  void restart() {
    sync();
    close();
    disk = disk.afterPowerLoss(Choices.oldest());
    for (Group group : groups.values()) {
      group.snapshotDisk = group.snapshotDisk.afterPowerLoss(Choices.oldest());
    }
    reopen();
  }

  /**
   * Reopens the store, checks the recovered state against the model, and continues the model from
   * that state.
   */
  void reopen() {
    openStore();
    for (Group group : groups.values()) {
      List<ModelState> possible = List.copyOf(group.past.subList(group.durable, group.past.size()));
      openGroup(group);
      check(group, possible);
    }
  }

  private static void check(Group group, List<ModelState> possible) {
    Restored found = group.store().restored();
    assertThat(found.boot()).as("boot of %d", group.number).isGreaterThan(group.boot);
    assertThat(found.inDoubt()).as("%d in doubt", group.number).isFalse();
    assertThat(group.store().hardStateInDoubt()).isFalse();
    List<EntryBatch> log = logOf(group);
    int at = 0;
    while (at < possible.size() && !matchesLog(found, log, possible.get(at))) {
      at++;
    }
    assertThat(at)
        .as(
            "group %d matches none of the valid states %s: %s %s",
            group.number, possible, found.snapshot(), log)
        .isLessThan(possible.size());
    // The slot may be ahead of the log, which may be ahead of the last write reported as durable.
    assertThat(possible.subList(at, possible.size()))
        .as("valid hard states of group %d", group.number)
        .anyMatch(past ->
            past.hardState.equals(found.hardState())
                || (past.hardState.term() < found.snapshot().term()
                    && new HardState(found.snapshot().term(), 0).equals(found.hardState())));
    group.hardState = found.hardState();
    group.log = new ArrayList<>(log);
    group.snapshot = found.snapshot();
    start(group);
  }

  private static boolean matchesLog(Restored found, List<EntryBatch> log, ModelState past) {
    return log.equals(uncompacted(found, past.log)) && matchesLastIndex(found, past);
  }

  /**
   * Returns the batches after the recovered base index, since a compaction may or may not have
   * survived the crash.
   */
  private static List<EntryBatch> uncompacted(Restored found, List<EntryBatch> log) {
    return log.stream().filter(each -> each.firstIndex() > found.log().baseIndex()).toList();
  }

  private static boolean matchesLastIndex(Restored found, ModelState past) {
    long last = past.log.isEmpty() ? past.snapshot.index() : past.log.getLast().lastIndex();
    return found.log().lastIndex() == Math.max(last, found.snapshot().index());
  }

  /** Reads a group's log from its store, and checks that it matches the restored log index. */
  static List<EntryBatch> logOf(Group group) {
    GroupStore store = group.store();
    List<EntryBatch> read = store.read(store.baseIndex() + 1, store.lastIndex());
    var index = store.restored().log();
    assertThat(read).hasSize(index.batches());
    for (EntryBatch each : read) {
      assertThat(index.term(each.firstIndex())).isEqualTo(each.term());
      assertThat(index.batchLast(each.firstIndex())).isEqualTo(each.lastIndex());
      assertThat(index.bytes(each.firstIndex(), each.lastIndex())).isEqualTo(each.sizeBytes());
    }
    return read;
  }

  List<String> segments() {
    try {
      return disk.list().stream().filter(name -> name.endsWith(".wal")).sorted().toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Runs a step, and returns false if it fails with a storage error. */
  static boolean survives(Runnable step) {
    try {
      step.run();
      return true;
    } catch (StorageException | WalException failed) {
      return false;
    }
  }
}
