package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Readers.get;
import static io.quorate.compatibility.stored.Readers.waitUntil;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The only node of group 7, which counts its commands in a text file. */
final class DurableNode implements DurableStateMachine, AutoCloseable {
  private final Map<String, byte[]> records = new TreeMap<>();
  private final Path file;
  private final RaftServer server;
  private long count;
  final RaftNode node;

  /** Starts the node in a directory, with its state in {@code machine.txt} and {@code node}. */
  DurableNode(Path directory) throws Exception {
    this(directory, "", machine -> machine);
  }

  /** Starts a node whose files have a suffix, and whose state machine is wrapped. */
  DurableNode(Path directory, String suffix, Function<DurableStateMachine, StateMachine> wrapper)
      throws Exception {
    file = directory.resolve("machine" + suffix + ".txt");
    if (Files.exists(file)) {
      String[] words = Files.readString(file).split("\\s");
      count = Long.parseLong(words[0]);
      for (int i = 1; i < words.length; i += 2) {
        records.put(words[i], HexFormat.of().parseHex(words[i + 1]));
      }
    }

    var config =
        ServerConfig.of(1, directory.resolve("node" + suffix)).transferTimeout(Duration.ZERO);
    var transport = new LocalNetwork().transport(1);
    server = RaftServer.open(config, RaftGroups.STORAGE, transport);
    CoreConfig core = RaftGroups.core(1, Duration.ofSeconds(5));
    var replica = ReplicaConfig.of(core, 7).commandBytesMax(12 << 10).snapshotBytes(32 << 10);
    try {
      node = server.join(replica, Membership.of(1), wrapper.apply(this));
    } catch (RuntimeException refused) {
      server.close();
      throw refused;
    }
    var ready = new CompletableFuture<Long>();
    node.onLeaderReady(ready::complete);
    node.campaign();
    get(ready);
  }

  /** Adds commands, and returns the count after them. */
  long add(int commands) throws Exception {
    for (int i = 0; i < commands; i++) {
      get(node.propose(new byte[1]));
    }
    return count();
  }

  long count() throws Exception {
    return get(node.read(() -> count));
  }

  String identity() throws Exception {
    waitUntil("an identity", () -> !get(node.health()).identity().isEmpty());
    return get(node.health()).identity();
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
  }

  @Override
  public Map<String, byte[]> records() {
    return new TreeMap<>(records);
  }

  @Override
  public void commit(Map<String, byte[]> changed) throws IOException {
    records.putAll(changed);
    records.values().removeIf(value -> value.length == 0);
    StringBuilder text = new StringBuilder(count + "\n");
    records.forEach(
        (key, value) -> text.append(key + " " + HexFormat.of().formatHex(value) + "\n"));
    Files.move(Files.writeString(Path.of(file + ".new"), text), file, ATOMIC_MOVE);
  }

  /** No fsync is needed, because only the process was killed. */
  @Override
  public void sync() {}

  @Override
  public View snapshot() {
    long now = count;
    return out -> out.write(ByteBuffer.allocate(Long.BYTES).putLong(now).array());
  }

  @Override
  public void restore(InputStream in) throws IOException {
    count = ByteBuffer.wrap(in.readAllBytes()).getLong();
  }

  @Override
  public void close() {
    server.close();
  }
}
