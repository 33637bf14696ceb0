package io.quorate.raft;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Ticker;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalRuntime;
import io.quorate.raft.core.Role;
import io.quorate.raft.internal.EventLoop;
import io.quorate.raft.internal.GroupRunner;
import io.quorate.raft.internal.SnapshotExecutor;
import io.quorate.raft.internal.telemetry.GroupTelemetry;
import io.quorate.raft.internal.telemetry.ServerTelemetry;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.Lanes;
import io.quorate.raft.replica.Replica;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.NodeIdentity;
import io.quorate.raft.storage.RaftStore;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.StoredReplica;
import io.quorate.raft.telemetry.RaftTelemetry;
import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.TransportException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Raft groups of one process. All groups share one log on one disk, one consensus thread
 * and one transport; each group's state machine has a thread of its own.
 *
 * <pre>{@code
 * try (RaftServer server = RaftServer.open(ServerConfig.of(1, Path.of("data")), transport)) {
 *   RaftNode node = server.join(ReplicaConfig.of(CoreConfig.defaults(1), 0), members, machine);
 *   byte[] result = node.propose(command).get();
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> All methods may be called by any thread; those that open and close block.
 *
 * <p><b>Closing</b> transfers the leadership of all groups that this node leads, waits at most
 * {@link ServerConfig#handoverPatience} for that, and then makes the log durable. State machines
 * and snapshots that are being written get 5 s to end. Then they are interrupted and left behind,
 * and can change no file.
 */
public final class RaftServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftServer.class);

  /** How long state machines and their snapshots may take to end, all together. */
  private static final Duration MACHINE_PATIENCE = Duration.ofSeconds(5);

  /** More than one, so that a large snapshot does not hold up those of all other groups. */
  static final int SNAPSHOT_WRITERS = 2;

  private final ServerConfig config;
  private final Transport transport;
  private final RaftStore store;
  private final RaftStoreConfig storage;
  private final @Nullable ServerTelemetry telemetry;
  private final Ticker ticker = Ticker.system();
  private final Map<Integer, JoinedGroup> groups = new ConcurrentHashMap<>();
  private final GroupStores stores;
  private final LogCleaner cleaner;
  private final Semaphore snapshotSlots = new Semaphore(SNAPSHOT_WRITERS, true);

  /** Held while a group is joined or dropped. */
  private final ReentrantLock lifecycle = new ReentrantLock();

  private final EventLoop loop;
  private final EventLoop slow;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Whether the groups that stop now were told to; used on the loop only. */
  private boolean isStopping;

  private RaftServer(
      ServerConfig config,
      Transport transport,
      RaftStoreConfig storage,
      RaftStore store,
      @Nullable ServerTelemetry telemetry) {
    this.storage = storage;
    this.config = config;
    this.telemetry = telemetry;
    this.transport = telemetry == null ? transport : telemetry.begin(transport, store);
    this.store = store;
    stores = new GroupStores(store, config.directory());
    slow = EventLoop.plain("quorate-raft-slow-" + config.node(), this::failed);
    cleaner = new LogCleaner(store, stores, groups, storage.wal().segmentBytes(), slow);
    loop =
        EventLoop.pulsing(
            "quorate-raft-" + config.node(),
            ticker,
            config.tickInterval().toNanos(),
            this::tick,
            () -> groups.values().forEach(joined -> joined.runner().endTurn()),
            this::failed,
            transport.sender());
  }

  private void tick() {
    groups.values().forEach(joined -> joined.runner().tick());
    cleaner.tick();
    if (telemetry != null) {
      telemetry.tick();
    }
  }

  /**
   * Opens the log in the server's directory and starts to listen for other nodes. A group runs only
   * after {@link #join}.
   *
   * @param transport owned, and in the end closed, by the server
   * @throws io.quorate.core.wal.WalException if the log in the directory cannot be opened
   * @throws io.quorate.raft.storage.OtherNodeException if the directory belongs to another node, or
   *     to another cluster
   * @throws TransportException if the transport cannot listen on its address
   */
  public static RaftServer open(ServerConfig config, Transport transport) {
    return open(config, RaftStoreConfig.defaults(), transport);
  }

  /** The same with options for the log. */
  public static RaftServer open(ServerConfig config, RaftStoreConfig storage, Transport transport) {
    return open(config, storage, new FileSystemDisk(config.directory().resolve("log")), transport);
  }

  /**
   * The same with the log on another {@link Disk}, for example one that injects delays and
   * failures. Snapshots stay in the server's directory.
   */
  public static RaftServer open(
      ServerConfig config, RaftStoreConfig storage, Disk log, Transport transport) {
    requireNonNull(config, "config");
    requireNonNull(transport, "transport");
    RaftTelemetry to = config.telemetry();
    ServerTelemetry telemetry = to == null ? null : new ServerTelemetry(to, config.node(), log);
    Disk disk = telemetry == null ? log : telemetry.disk();
    check(log, transport, config.node());
    RaftStore store = RaftStore.open(disk, storage, WalRuntime.threads());
    RaftServer server = new RaftServer(config, transport, storage, store, telemetry);
    try {
      claim(log, transport, config.node());
      store.dropping().forEach(server.stores::drop);
      server.transport.admit(storage.wal().recordBytesMax());
      server.transport.start(new GroupReceiver(server.groups, server.loop));
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
    return server;
  }

  private static void check(Disk log, Transport transport, long node) {
    try {
      NodeIdentity.check(log, transport.cluster(), node);
    } catch (IOException e) {
      throw unusable(log, e);
    }
  }

  private static void claim(Disk log, Transport transport, long node) {
    try {
      NodeIdentity identity =
          NodeIdentity.claim(log, transport.cluster(), node, new SecureRandom().nextLong());
      LOG.info("raft.opened disk={} identity={}", log.describe(), identity);
    } catch (IOException e) {
      throw unusable(log, e);
    }
  }

  private static UncheckedIOException unusable(Disk log, IOException why) {
    return new UncheckedIOException(
        log.describe() + ": the node's identity cannot be read or written: " + why, why);
  }

  /**
   * Starts this server's node in a group.
   *
   * @param replica the node's options; the node id must be this server's
   * @param members the initial membership, the same on all initial members; {@link Membership#NONE}
   *     for a node that is added to a running group later. Ignored if the directory already holds
   *     the group
   * @param machine the replicated state machine, empty: the latest snapshot and the log are
   *     replayed into it
   * @throws IllegalStateException if the group has been joined already, or the server is closed
   * @throws io.quorate.raft.storage.VoteLostException if the node's term and vote cannot be read
   */
  public RaftNode join(ReplicaConfig replica, Membership members, StateMachine machine) {
    requireNonNull(machine, "machine");
    if (replica.core().self() != config.node()) {
      throw new IllegalArgumentException(
          "replica: node %d (expected: %d, the server's)"
              .formatted(replica.core().self(), config.node()));
    }
    int largest = storage.wal().recordBytesMax() - ReplicaConfig.COMMAND_OVERHEAD_BYTES;
    if (replica.commandBytesMax() > largest) {
      throw new IllegalArgumentException(
          "replica: commandBytesMax %d (expected: <= %d, what a record of the log holds)"
              .formatted(replica.commandBytesMax(), largest));
    }
    lifecycle.lock();
    try {
      requireOpen();
      // Commands of one turn are written together, and entries are sent together.
      return joinNow(replica.messageBytesWithin(largest), members, machine);
    } finally {
      lifecycle.unlock();
    }
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException("server: closed (expected: open)");
    }
  }

  private RaftNode joinNow(ReplicaConfig replica, Membership members, StateMachine machine) {
    int group = replica.group();
    if (groups.containsKey(group)) {
      throw new IllegalStateException("group: %d is open (expected: once)".formatted(group));
    }
    StoredReplica stored = stores.take(group, members);
    EventLoop apply =
        EventLoop.plain("quorate-raft-apply-%d-%d".formatted(config.node(), group), this::failed);
    GroupRunner runner =
        new GroupRunner(loop, ticker, config.inboxBytesMax(), config.proposalBytesMax(), apply);
    GroupTelemetry watching = telemetry == null ? null : telemetry.group(group, runner);
    RaftNode node =
        new RaftNode(group, config.node(), config.forwarding(), runner, transport, watching);
    Lanes lanes = new Lanes(runner.lane(), apply, slow);
    CompletableFuture<Replica> started = new CompletableFuture<>();
    loop.execute(() -> start(replica, stored, machine, lanes, runner, watching, started));
    try {
      var snapshots =
          new SnapshotExecutor(
              "quorate-raft-snapshot-" + config.node() + "-" + group, snapshotSlots);
      started.join().writeSnapshotsOn(snapshots);
      groups.put(
          group, new JoinedGroup(replica, node, runner, stored, apply, snapshots, started.join()));
    } catch (CompletionException failed) {
      apply.close();
      throw failed;
    }
    return node;
  }

  private void start(
      ReplicaConfig replicaConfig,
      StoredReplica stored,
      StateMachine machine,
      Lanes lanes,
      GroupRunner runner,
      @Nullable GroupTelemetry watching,
      CompletableFuture<Replica> started) {
    try {
      Replica replica =
          new Replica(
              replicaConfig,
              stored.restored(),
              stored,
              watching == null ? stored : watching.vault(stored),
              machine,
              transport,
              lanes,
              ticker,
              new SplittableRandom(new SecureRandom().nextLong()),
              watching == null ? runner::roleChanged : watching.roles(runner::roleChanged),
              why -> stopped(replicaConfig.group(), why));
      runner.start(replica);
      if (watching != null) {
        watching.begin(replica);
      }
      started.complete(replica);
    } catch (RuntimeException | Error e) {
      started.completeExceptionally(e);
    }
  }

  /** The node of a group; null if the group was not joined. */
  public @Nullable RaftNode node(int group) {
    JoinedGroup joined = groups.get(group);
    return joined == null ? null : joined.node();
  }

  /**
   * Stops this server's node in a group, joined or not, and deletes its entries, votes and
   * snapshots. Other nodes are not told: to a group that goes on with this node as a member, it has
   * lost its disk. A crash leaves all of the group or nothing; its id may be joined again.
   *
   * @return false if the directory has no such group
   * @throws IllegalStateException if the server is closed
   */
  public boolean drop(int group) {
    lifecycle.lock();
    try {
      requireOpen();
      if (!store.groups().contains(group) && !store.dropping().contains(group)) {
        return false;
      }
      JoinedGroup joined = groups.get(group);
      if (joined != null) {
        handOver(List.of(joined));
        groups.remove(group);
        stop(List.of(joined), "dropped");
        release(List.of(joined));
      }
      if (telemetry != null) {
        telemetry.drop(group);
      }
      stores.drop(group);
      cleaner.afterDrop();
      LOG.info("raft.group.dropped node={} group={}", config.node(), group);
      return true;
    } finally {
      lifecycle.unlock();
    }
  }

  /** The ids of the groups in its directory, joined or not. */
  public Set<Integer> groups() {
    return store.groups();
  }

  /** The nodes of the groups that are joined. */
  public List<RaftNode> nodes() {
    return groups.values().stream().map(JoinedGroup::node).toList();
  }

  /** Whether {@link #close} was called. */
  public boolean isClosed() {
    return closed.get();
  }

  /** What it was opened with. */
  public ServerConfig config() {
    return config;
  }

  /** The directory of a group's snapshots. */
  public Path snapshotDirectory(int group) {
    return GroupStores.snapshots(config.directory(), group);
  }

  /** Whether the log takes commands. */
  public boolean hasRoom() {
    return store.hasRoom();
  }

  /** How many bytes are free on the log's disk; -1 if it does not tell. */
  public long freeBytes() {
    return store.freeBytes();
  }

  /** The number of fsyncs of the log since the server was opened. */
  public long forces() {
    return store.forces();
  }

  private void stopped(int group, Throwable why) {
    if (!closed.get() && !isStopping) {
      LOG.error(
          "raft.stopped node={} group={} cause={}", config.node(), group, why.toString(), why);
    }
  }

  private void failed(Throwable why) {
    LOG.error("raft.failed node={}", config.node(), why);
  }

  /** Transfers leadership, then stops all groups. Idempotent. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    List<JoinedGroup> all;
    lifecycle.lock(); // No group is joined or dropped after this.
    try {
      all = List.copyOf(groups.values());
    } finally {
      lifecycle.unlock();
    }
    handOver(all);
    transport.close();
    stop(all, "closed");
    loop.close();
    release(all);
    slow.close();
    if (telemetry != null) {
      telemetry.close();
    }
    store.close();
  }

  private void handOver(List<JoinedGroup> leaving) {
    List<CompletableFuture<Void>> transfers = new ArrayList<>();
    for (JoinedGroup joined : leaving) {
      if (joined.runner().role().role() == Role.LEADER) {
        transfers.add(joined.node().transferLeadership(0));
      }
    }
    try {
      CompletableFuture.allOf(transfers.toArray(CompletableFuture[]::new))
          .handle((done, failed) -> null)
          .get(TimeUnit.NANOSECONDS.convert(config.handoverPatience()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.info("raft.handover.incomplete node={} groups={}", config.node(), transfers.size());
    }
  }

  private void stop(List<JoinedGroup> leaving, String why) {
    CompletableFuture.runAsync(
            () -> {
              isStopping = true;
              leaving.forEach(joined -> joined.replica().stop(new IllegalStateException(why)));
              isStopping = false;
            },
            loop)
        .join();
  }

  private void release(List<JoinedGroup> stopped) {
    long deadline = ticker.nanos() + MACHINE_PATIENCE.toNanos();
    for (JoinedGroup joined : stopped) {
      if (!joined.release(() -> deadline - ticker.nanos())) {
        LOG.warn(
            "raft.machine.abandoned node={} group={} waited={}",
            config.node(),
            joined.node().group(),
            MACHINE_PATIENCE);
      }
    }
  }
}
