package io.quorate.registry;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The installed etcd, in one of the ways in which it is deployed. */
@SuppressWarnings("try")
final class Deployment implements AutoCloseable {
  enum Kind {
    ONE_MEMBER,
    LIST,
    LOAD_BALANCER,
    GRPC_PROXY
  }

  private final Path directory;
  private final Kind kind;
  private final List<Integer> ports = new ArrayList<>();
  private final List<String> peers = new ArrayList<>();
  private final List<ChildProcess> members = new ArrayList<>();
  private final Queue<AutoCloseable> resources = new ConcurrentLinkedQueue<>();
  private final int front = Ports.reserve();

  /** The member that new clients and connections reach first. */
  volatile int preferred;

  Deployment(Kind kind, Path directory) {
    this.kind = kind;
    this.directory = directory;
  }

  void start() throws Exception {
    for (int i = 0; i < (kind == Kind.ONE_MEMBER ? 1 : 3); i++) {
      ports.add(Ports.reserve());
      peers.add(url(Ports.reserve()));
    }
    startMembers();
    if (kind == Kind.LOAD_BALANCER) {
      ServerSocket listener = new ServerSocket(front, 50, InetAddress.getLoopbackAddress());
      resources.add(listener);
      inBackground(() -> {
        while (true) {
          Socket client = listener.accept();
          inBackground(() -> forward(client));
        }
      });
    } else if (kind == Kind.GRPC_PROXY) {
      String endpoints =
          ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
      launch(
          "proxy",
          List.of(
              "grpc-proxy",
              "start",
              "--endpoints=" + endpoints,
              "--listen-addr=127.0.0.1:" + front,
              "--data-dir=" + directory.resolve("proxy")));
      control(front, "get", "ready");
    }
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private List<String> identity(int member) {
    String cluster =
        IntStream.range(0, peers.size())
            .mapToObj(i -> "m" + i + "=" + peers.get(i))
            .collect(Collectors.joining(","));
    return List.of(
        "--name=m" + member,
        "--data-dir=" + directory.resolve("m" + member),
        "--initial-advertise-peer-urls=" + peers.get(member),
        "--initial-cluster=" + cluster);
  }

  private void startMembers() throws Exception {
    members.clear();
    for (int i = 0; i < ports.size(); i++) {
      List<String> flags = new ArrayList<>(identity(i));
      flags.addAll(
          List.of(
              "--listen-peer-urls=" + peers.get(i),
              "--listen-client-urls=" + url(ports.get(i)),
              "--advertise-client-urls=" + url(ports.get(i))));
      members.add(launch("m" + i, flags));
    }
    for (int port : ports) {
      control(port, "get", "ready");
    }
  }

  private ChildProcess launch(String name, List<String> flags) throws IOException {
    ChildProcess process =
        Installed.command("etcd", flags)
            .withoutVariables("ETCD_")
            .redirectTo(directory.resolve(name + ".log"))
            .start();
    resources.add(process);
    return process;
  }

  private static void control(int port, Object... words) throws Exception {
    Installed.command(
            "etcdctl", "--endpoints=" + url(port), "--dial-timeout=60s", "--command-timeout=60s")
        .with(words)
        .runSuccessfully();
  }

  private long forward(Socket client) throws IOException {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), ports.get(preferred))) {
      resources.add(client);
      inBackground(() -> {
        try (server) {
          return client.getInputStream().transferTo(server.getOutputStream());
        }
      });
      return server.getInputStream().transferTo(client.getOutputStream());
    }
  }

  private static void inBackground(Callable<?> task) {
    Thread.startVirtualThread(new FutureTask<>(task));
  }

  /** Returns the registry of a new process. */
  Registry connect(RegistryConfig config) {
    List<Integer> known =
        new ArrayList<>(kind == Kind.LIST || kind == Kind.ONE_MEMBER ? ports : List.of(front));
    Collections.rotate(known, -preferred);
    return Registry.connect(
        EtcdAddress.of(known.stream().map(Deployment::url).toArray(String[]::new)), config);
  }

  int leader() {
    for (int i = 0; ; i = (i + 1) % ports.size()) {
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", ports.get(i)).usePlaintext().build();
      try {
        var status =
            MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        if (status.getLeader() == status.getHeader().getMemberId()) {
          return i;
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  void signal(int member, String signal) throws IOException {
    members.get(member).signal(signal);
  }

  void backUp() throws Exception {
    control(ports.getFirst(), "snapshot", "save", directory.resolve("backup"));
  }

  void restore() throws Exception {
    members.forEach(ChildProcess::close);
    for (int i = 0; i < ports.size(); i++) {
      WorkDirectory.delete(directory.resolve("m" + i));
      Installed.command(
              Installed.find("etcdutl").isPresent() ? "etcdutl" : "etcdctl",
              "snapshot",
              "restore",
              directory.resolve("backup"),
              identity(i))
          .runSuccessfully();
    }
    startMembers();
  }

  @Override
  public void close() throws Exception {
    for (AutoCloseable each : resources) {
      each.close();
    }
  }
}
