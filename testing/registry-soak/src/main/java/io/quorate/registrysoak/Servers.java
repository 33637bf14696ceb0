package io.quorate.registrysoak;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registration;
import io.quorate.registry.Registry;
import io.quorate.registry.grpc.ServerDrain;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** A process with many instances of a service, each on a port of its own. */
final class Servers {
  static final String SERVICE = "orders";

  private record Running(Server server, ServerDrain drain, Registration registration) {}

  private final Registry registry;
  private final Deque<Running> instances = new ArrayDeque<>();
  private final AtomicLong replaced = new AtomicLong();

  /** Calls since the last report. */
  private final AtomicLong answered = new AtomicLong();

  private Servers(Registry registry) {
    this.registry = registry;
  }

  /**
   * Arguments: etcd's URL, the number of instances, and whether they are replaced one after the
   * other.
   */
  public static void main(String[] arguments) throws Exception {
    Registry registry = Registry.connect(EtcdAddress.of(arguments[0]));
    Servers servers = new Servers(registry);
    for (int i = Integer.parseInt(arguments[1]); i > 0; i--) {
      servers.add();
    }
    if (Boolean.parseBoolean(arguments[2])) {
      Thread.ofPlatform().daemon().start(servers::replaceAll);
    }
    LockContender jobs = LockContender.start(() -> registry.lock("jobs"), "soak/jobs");
    LockContender leader =
        LockContender.start(() -> registry.campaign("leader", "me"), "soak/leader");
    Worker.serve(() -> {
      Map<String, Long> metrics = new TreeMap<>(ResourceUsage.now());
      metrics.put("replaced", servers.replaced.get());
      metrics.put("answered", servers.answered.getAndSet(0));
      metrics.put("writes", jobs.writes() + leader.writes());
      metrics.put("refused", jobs.refused() + leader.refused());
      return metrics;
    });
  }

  private final class EmptyService extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
      answered.incrementAndGet();
      caller.onNext(RangeResponse.getDefaultInstance());
      caller.onCompleted();
    }
  }

  private void add() throws IOException {
    ServerDrain drain = new ServerDrain();
    Server server =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .addStreamTracerFactory(drain)
            .addService(new EmptyService())
            .build()
            .start();
    Registration registration =
        registry.register(Instance.of(SERVICE, "127.0.0.1").port(Instance.GRPC, server.getPort()));
    instances.add(new Running(server, drain, registration));
  }

  /** Runs an endless rolling restart, in which each instance shuts down gracefully. */
  private void replaceAll() {
    try {
      while (true) {
        add();
        Running oldest = instances.remove();
        oldest.drain.end(oldest.registration, oldest.server);
        replaced.incrementAndGet();
      }
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
