package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node process with small memory limits for {@link MemoryCeilingTest}. Node 1 overloads itself
 * with proposals and measures its retained memory.
 */
final class MemoryNode {
  static final int HEAP_MIB_MAX = 192;

  private static final int MIB = 1 << 20;
  private static final int COMMAND_BYTES = 16 << 10;
  private static final int COMMANDS = 8 << 10;
  private static final int SAMPLE_EVERY = 256;

  /** A state machine that only counts commands, so that it does not affect the measurement. */
  private static final class Applied implements StateMachine {
    final AtomicLong count = new AtomicLong();

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      count.incrementAndGet();
      return new byte[0];
    }

    @Override
    public View snapshot() {
      byte[] now = Counter.bytes(count.get());
      return out -> out.write(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count.set(ByteBuffer.wrap(in.readAllBytes()).getLong());
    }
  }

  /**
   * The leader's measurements.
   *
   * @param ceilingBytes the bound computed from its configuration
   * @param bytesAtRest the heap and direct memory in use before the load
   * @param bytesMax the peak usage under load
   * @param applied the number of applied commands
   * @param refused how often the load backed off after a rejection
   */
  record Report(long ceilingBytes, long bytesAtRest, long bytesMax, long applied, long refused) {
    static Report parse(String line) {
      long[] numbers = Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
      return new Report(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
    }

    String line() {
      return "%d %d %d %d %d".formatted(ceilingBytes, bytesAtRest, bytesMax, applied, refused);
    }
  }

  private final Applied machine = new Applied();
  private final RaftServer server;
  private final RaftNode node;
  private final long ceilingBytes;

  private MemoryNode(long self, Path directory, Map<Long, PeerAddress> peers) {
    CoreConfig core =
        CoreConfig.builder(self)
            .electionTimeout(Duration.ofSeconds(2))
            .messageBytesMax(MIB / 4)
            .inflightBytesMax(MIB)
            .uncommittedBytesMax(4L * MIB)
            .retainBytesMax(64L * MIB)
            .priority(self == 1 ? 1 : 0)
            .build();
    ReplicaConfig replica = new ReplicaConfig(core, 0, MIB / 4, 4L * MIB, 16L * MIB, MIB);
    ServerConfig config = ServerConfig.of(self, directory).limits(4L * MIB, 2L * MIB);
    RaftStoreConfig store =
        new RaftStoreConfig(WalConfig.defaults().segmentBytes(8 * MIB), 2L * MIB);
    GrpcTransportConfig transport =
        GrpcTransportConfig.builder("memory", self, requireNonNull(peers.get(self), "peer"))
            .peers(peers)
            .queueBytesMax(4 * MIB)
            .messageBytesMax(2 * MIB)
            .frameBytes(64 << 10)
            .snapshotChunkBytes(MIB)
            .build();
    ceilingBytes =
        MemoryCeiling.ofLog(store)
            + transport.memoryBytesMax(2)
            + MemoryCeiling.ofGroup(config, replica, store, 3, COMMAND_BYTES);
    server =
        RaftServer.open(
            config,
            store,
            new FileSystemDisk(directory.resolve("log")),
            new GrpcTransport(transport));
    node = server.join(replica, Membership.of(1, 2, 3), machine);
  }

  /** Arguments: this node, its directory, the ports of all nodes. */
  public static void main(String[] arguments) throws Exception {
    Map<Long, PeerAddress> peers = new HashMap<>();
    for (int i = 2; i < arguments.length; i++) {
      peers.put(i - 1L, new PeerAddress("127.0.0.1", Integer.parseInt(arguments[i])));
    }
    long self = Long.parseLong(arguments[0]);
    MemoryNode node = new MemoryNode(self, Path.of(arguments[1]), peers);
    if (self == 1) {
      await().until(node::leadsAfterProposal);
      System.out.println("leads");
    }
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.equals("load")) {
        System.out.println(node.load().line());
      } else {
        long commands = Long.parseLong(line.substring("await ".length()));
        await().until(() -> node.machine.count.get() >= commands);
        System.out.println("there");
      }
    }
    System.exit(0); // The process that started this node is gone.
  }

  /** Proposes a command, and returns whether this node leads and has applied one. */
  private boolean leadsAfterProposal() {
    node.propose(new byte[COMMAND_BYTES]).exceptionally(refused -> new byte[0]).join();
    return node.role().role() == Role.LEADER && machine.count.get() > 0;
  }

  /**
   * Proposes asynchronously as fast as possible, backing off after a rejection until a command is
   * applied.
   */
  private Report load() throws InterruptedException {
    long atRest = usedBytes();
    long peak = atRest;
    long before = machine.count.get();
    Semaphore applied = new Semaphore(0);
    AtomicBoolean full = new AtomicBoolean();
    long refused = 0;
    for (long proposed = 1; machine.count.get() - before < COMMANDS; proposed++) {
      var unused =
          node.propose(new byte[COMMAND_BYTES])
              .whenComplete((done, failed) -> {
                if (failed == null) {
                  applied.release();
                } else {
                  full.set(true);
                }
              });
      if (full.getAndSet(false)) {
        refused++;
        applied.drainPermits();
        applied.tryAcquire(1, TimeUnit.SECONDS);
      }
      if (proposed % SAMPLE_EVERY == 0) {
        peak = Math.max(peak, usedBytes());
      }
    }
    return new Report(ceilingBytes, atRest, peak, machine.count.get(), refused);
  }

  /** Returns the heap usage after a garbage collection, plus the direct memory in use. */
  private static long usedBytes() {
    System.gc();
    long direct = Math.max(0, PlatformDependent.usedDirectMemory());
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      direct += pool.getMemoryUsed();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() + direct;
  }
}
