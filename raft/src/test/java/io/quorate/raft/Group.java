package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;

import io.quorate.core.wal.WalConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * An in-process group of real servers with real disks, whose replicated state is a list of words.
 */
final class Group implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The longest stall of the JVM or the disk that causes no election in a steady group. */
  private static final Duration STALL_MAX = Duration.ofSeconds(30);

  /** Uses small segments, because preallocating large ones slows down startup. */
  static final RaftStoreConfig STORAGE =
      RaftStoreConfig.defaults()
          .wal(
              WalConfig.defaults()
                  .segmentBytes(8 << 20)
                  .queueBytesMax(6 << 20)
                  .recordBytesMax(5 << 20));

  /** A state machine that appends each new word and returns the number of words. */
  static final class Words implements StateMachine {
    private final List<String> words = new java.util.concurrent.CopyOnWriteArrayList<>();

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      String word = StandardCharsets.UTF_8.decode(command).toString();
      if (!words.contains(word)) {
        words.add(word);
      }
      return ByteBuffer.allocate(4).putInt(words.size()).array();
    }

    @Override
    public View snapshot() {
      List<String> copy = List.copyOf(words);
      return out -> {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(copy.size());
        for (String word : copy) {
          data.writeUTF(word);
        }
        data.flush();
      };
    }

    @Override
    public void restore(InputStream in) throws IOException {
      DataInputStream data = new DataInputStream(in);
      int count = data.readInt();
      List<String> read = new java.util.ArrayList<>();
      for (int i = 0; i < count; i++) {
        read.add(data.readUTF());
      }
      words.clear();
      words.addAll(read);
    }

    List<String> words() {
      return List.copyOf(words);
    }
  }

  final LocalNetwork network = new LocalNetwork();
  final Map<Long, RaftServer> servers = new ConcurrentSkipListMap<>();
  final Map<Long, RaftNode> nodes = new ConcurrentSkipListMap<>();
  final Map<Long, Words> words = new TreeMap<>();
  UnaryOperator<Transport> transports = UnaryOperator.identity();
  private final Path directory;
  private final Membership members;
  private final UnaryOperator<ReplicaConfig> options;
  private final UnaryOperator<ServerConfig> serverOptions;

  Group(
      Path directory,
      Membership members,
      UnaryOperator<ReplicaConfig> options,
      UnaryOperator<ServerConfig> serverOptions) {
    this.directory = directory;
    this.members = members;
    this.options = options;
    this.serverOptions = serverOptions;
    for (long id : members.members().toArray()) {
      start(id, members);
    }
  }

  static Group of(Path directory, long... voters) {
    return new Group(directory, Membership.of(voters), config -> config, config -> config);
  }

  /**
   * Starts nodes 1 to 3, of which the first leads until it transfers leadership, however slow they
   * are. By default, closing a server does not wait for that transfer.
   */
  static Group steady(
      Path directory,
      UnaryOperator<ReplicaConfig> options,
      UnaryOperator<ServerConfig> serverOptions) {
    Group group =
        new Group(
            directory,
            Membership.of(1, 2, 3),
            config -> options.apply(steady(config)),
            server -> serverOptions.apply(server.transferTimeout(Duration.ZERO)));
    RaftNode first = group.node(1);
    await("node 1 leads")
        .until(() -> {
          Role role = first.role().role();
          if (role == Role.FOLLOWER || role == Role.PRE_CANDIDATE) {
            first.campaign(); // Nodes that have just started may have missed an earlier request.
          }
          return role == Role.LEADER;
        });
    return group;
  }

  static Group steady(Path directory) {
    return steady(directory, config -> config, config -> config);
  }

  /** Returns options with which a node campaigns only when asked to, and a leader stays leader. */
  static ReplicaConfig steady(ReplicaConfig config) {
    CoreConfig core =
        CoreConfig.builder(config.core().self())
            .electionTimeout(STALL_MAX)
            .heartbeatInterval(config.core().heartbeatInterval())
            .diskStallLimit(STALL_MAX)
            .build();
    return ReplicaConfig.of(core, config.group());
  }

  /** Starts a node, or starts it again. */
  RaftNode start(long id) {
    return start(id, members);
  }

  RaftNode start(long id, Membership initialMembers) {
    RaftServer server =
        RaftServer.open(
            serverOptions.apply(
                ServerConfig.of(id, directory.resolve("node-" + id))
                    .transferTimeout(Duration.ofSeconds(1))),
            STORAGE,
            transports.apply(network.transport(id)));
    servers.put(id, server);
    Words machine = new Words();
    words.put(id, machine);
    CoreConfig core =
        CoreConfig.builder(id)
            .electionTimeout(Duration.ofMillis(500))
            .heartbeatInterval(Duration.ofMillis(50))
            .diskStallLimit(STALL_MAX)
            .build();
    RaftNode node = server.join(options.apply(ReplicaConfig.of(core, 0)), initialMembers, machine);
    nodes.put(id, node);
    return node;
  }

  void stop(long id) {
    nodes.remove(id);
    requireNonNull(servers.remove(id), "server").close();
  }

  /** Returns the state machine of a node. */
  Words words(long id) {
    return requireNonNull(words.get(id), "words");
  }

  /** Returns a running node. */
  RaftNode node(long id) {
    return requireNonNull(nodes.get(id), "node");
  }

  /** Waits for a leader; a deposed leader that has not noticed yet yields to its successor. */
  RaftNode leader() {
    return await("a leader").until(this::latestLeader, Optional::isPresent).orElseThrow();
  }

  private Optional<RaftNode> latestLeader() {
    return nodes.values().stream()
        .map(node -> Map.entry(node, node.role()))
        .filter(each -> each.getValue().role() == Role.LEADER)
        .max(Comparator.comparingLong(each -> each.getValue().term()))
        .map(Map.Entry::getKey);
  }

  RaftNode follower() {
    RaftNode leader = leader();
    return nodes.values().stream()
        .filter(node -> node.self() != leader.self())
        .findFirst()
        .orElseThrow();
  }

  /** Proposes a word, retrying rejections, and returns the number of words. */
  int put(String word) {
    return ByteBuffer.wrap(untilAccepted(() -> get(leader().propose(bytes(word))))).getInt();
  }

  /** Changes the membership, retrying while an earlier change is in progress. */
  Membership change(MembershipChange change) {
    return untilAccepted(() -> get(leader().changeMembership(List.of(change))));
  }

  /** Repeats a call for as long as it certainly had no effect, as during an election. */
  private static <T> T untilAccepted(Callable<T> call) {
    return await()
        .ignoreExceptionsMatching(
            e -> e instanceof RaftException.Refused || e instanceof RaftException.Superseded)
        .until(call, result -> true);
  }

  static byte[] bytes(String word) {
    return word.getBytes(StandardCharsets.UTF_8);
  }

  /** Waits for a result, and rethrows the unwrapped cause of a failure. */
  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      throw new IllegalStateException("no result in " + TIMEOUT, e);
    }
  }

  /** Waits until every running node has {@code count} words, and returns the words of each. */
  Map<Long, List<String>> settled(int count) {
    await(count + " words applied on all nodes")
        .until(() -> nodes.keySet().stream().allMatch(id -> words(id).words().size() == count));
    Map<Long, List<String>> all = new LinkedHashMap<>();
    nodes.keySet().forEach(id -> all.put(id, words(id).words()));
    return all;
  }

  @Override
  public void close() {
    servers.values().forEach(RaftServer::close);
  }
}
