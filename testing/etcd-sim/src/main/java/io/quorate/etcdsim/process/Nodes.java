package io.quorate.etcdsim.process;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.etcd.api.StatusResponse;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** The nodes of one cluster, each a process. Not thread-safe, except for {@link #channel}. */
public final class Nodes implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int TIMEOUT_SECONDS = 120;
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  private final Program program;
  private final Path directory;
  private final List<String> flags;
  private final List<Integer> clientPorts = new ArrayList<>();
  private final List<Integer> peerPorts = new ArrayList<>();
  private final ProcessGroup group = ProcessGroup.guarded();
  private final List<ChildProcess> processes = new CopyOnWriteArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  private Nodes(Program program, Path directory, List<String> flags) {
    this.program = program;
    this.directory = directory;
    this.flags = List.copyOf(flags);
  }

  /**
   * Starts a cluster, and waits until it has a leader.
   *
   * @param directory for data and logs; created if it is missing
   * @param flags of each node, besides those that connect them
   */
  public static Nodes start(Program program, int count, Path directory, List<String> flags)
      throws IOException {
    Nodes nodes = new Nodes(program, Files.createDirectories(directory), flags);
    nodes.clientPorts.addAll(Ports.reserve(count));
    nodes.peerPorts.addAll(Ports.reserve(count));
    for (int node = 0; node < count; node++) {
      nodes.processes.add(nodes.launch(node));
      nodes.channels.add(
          ManagedChannelBuilder.forAddress(HOST, nodes.clientPorts.get(node))
              .usePlaintext()
              .build());
    }
    try {
      nodes.leader();
      return nodes;
    } catch (IOException e) {
      nodes.close();
      throw e;
    }
  }

  private static String url(int port) {
    return "http://" + HOST + ":" + port;
  }

  private ChildProcess launch(int node) throws IOException {
    List<String> cluster = new ArrayList<>();
    for (int each = 0; each < peerPorts.size(); each++) {
      cluster.add("n" + each + "=" + url(peerPorts.get(each)));
    }
    return group.start(
        program
            .command()
            .with(
                "--name=n" + node,
                "--data-dir=" + directory.resolve("n" + node),
                "--listen-client-urls=" + url(clientPorts.get(node)),
                "--advertise-client-urls=" + url(clientPorts.get(node)),
                "--listen-peer-urls=" + url(peerPorts.get(node)),
                "--initial-advertise-peer-urls=" + url(peerPorts.get(node)),
                "--initial-cluster=" + String.join(",", cluster),
                flags)
            .redirectTo(directory.resolve("n" + node + ".log")));
  }

  /** Returns the number of nodes. */
  public int size() {
    return processes.size();
  }

  /** Returns the client URLs of the nodes. */
  public List<String> endpoints() {
    return clientPorts.stream().map(Nodes::url).toList();
  }

  /** Returns the channel to a node, numbered from 0. It is closed with the cluster. */
  public ManagedChannel channel(int node) {
    return channels.get(node);
  }

  /**
   * Waits for a leader, and returns its number.
   *
   * @throws IOException if there is none after two minutes
   */
  public int leader() throws IOException {
    long end = System.nanoTime() + SECONDS.toNanos(TIMEOUT_SECONDS);
    while (System.nanoTime() - end < 0) {
      for (int node = 0; node < size(); node++) {
        if (processes.get(node).isAlive() && leads(node)) {
          return node;
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new IOException("no leader; see the logs in " + directory);
  }

  private boolean leads(int node) {
    try {
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channels.get(node))
              .withDeadlineAfter(1, SECONDS)
              .status(StatusRequest.getDefaultInstance());
      return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
    } catch (RuntimeException notThere) {
      return false;
    }
  }

  /** Kills a node with SIGKILL. */
  public void kill(int node) {
    processes.get(node).close();
  }

  /**
   * Sends a node a signal.
   *
   * @param name such as STOP and CONT
   */
  public void signal(int node, String name) throws IOException {
    processes.get(node).signal(name);
  }

  /** Restarts a killed node. */
  public void restart(int node) throws IOException {
    processes.set(node, launch(node));
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    group.close();
  }
}
