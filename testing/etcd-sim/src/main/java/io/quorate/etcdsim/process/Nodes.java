package io.quorate.etcdsim.process;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.etcd.api.StatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** The nodes of one cluster, each a process. Not thread-safe, except for {@link #channel}. */
public final class Nodes implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int PATIENCE_SECONDS = 30;
  private static final long POLL_NANOS = 20_000_000;

  private final Program program;
  private final Path directory;
  private final List<String> flags;
  private final List<Integer> clientPorts = new ArrayList<>();
  private final List<Integer> peerPorts = new ArrayList<>();
  private final List<Process> processes = new CopyOnWriteArrayList<>();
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
    // No node outlives this process, unless that is killed with SIGKILL.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> nodes.processes.forEach(Process::destroyForcibly)));
    List<ServerSocket> sockets = new ArrayList<>();
    for (int i = 0; i < 2 * count; i++) {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      sockets.add(socket);
      (i < count ? nodes.clientPorts : nodes.peerPorts).add(socket.getLocalPort());
    }
    for (ServerSocket each : sockets) {
      each.close();
    }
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

  private Process launch(int node) throws IOException {
    List<String> cluster = new ArrayList<>();
    for (int each = 0; each < peerPorts.size(); each++) {
      cluster.add("n" + each + "=" + url(peerPorts.get(each)));
    }
    List<String> command = new ArrayList<>(program.command());
    command.add("--name=n" + node);
    command.add("--data-dir=" + directory.resolve("n" + node));
    command.add("--listen-client-urls=" + url(clientPorts.get(node)));
    command.add("--advertise-client-urls=" + url(clientPorts.get(node)));
    command.add("--listen-peer-urls=" + url(peerPorts.get(node)));
    command.add("--initial-advertise-peer-urls=" + url(peerPorts.get(node)));
    command.add("--initial-cluster=" + String.join(",", cluster));
    command.addAll(flags);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(directory.resolve("n" + node + ".log").toFile()))
        .start();
  }

  /** How many there are. */
  public int size() {
    return processes.size();
  }

  /** Where clients reach the nodes. */
  public List<String> endpoints() {
    return clientPorts.stream().map(Nodes::url).toList();
  }

  /** A connection to a node, from 0 on; closed with this. */
  public ManagedChannel channel(int node) {
    return channels.get(node);
  }

  /**
   * The node that leads.
   *
   * @throws IOException if there is none after 30 s
   */
  public int leader() throws IOException {
    long end = System.nanoTime() + SECONDS.toNanos(PATIENCE_SECONDS);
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
    processes.get(node).destroyForcibly();
    await(processes.get(node));
  }

  /**
   * Sends a node a signal.
   *
   * @param name such as STOP and CONT
   */
  public void signal(int node, String name) throws IOException {
    long pid = processes.get(node).pid();
    Process sent = new ProcessBuilder("kill", "-" + name, Long.toString(pid)).start();
    int status = sent.onExit().join().exitValue();
    if (status != 0) {
      throw new IOException("kill -%s %d: exit code %d".formatted(name, pid, status));
    }
  }

  /** Starts a node again that was killed. */
  public void restart(int node) throws IOException {
    processes.set(node, launch(node));
  }

  private static void await(Process process) {
    try {
      boolean unused = process.waitFor(PATIENCE_SECONDS, SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    processes.forEach(Process::destroyForcibly);
    processes.forEach(Nodes::await);
  }
}
