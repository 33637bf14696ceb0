package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.EtcdCluster;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.PutResponse;
import io.quorate.testsupport.Scaled;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Takes locks inside the handlers of a gRPC server, on a healthy cluster of three members. */
@Isolated("captures the log on System.err")
@Tag("integration")
@Tag("scaled")
@Timeout(300)
class HandlerLocksTest {
  private static final int CALLERS = 8;
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().ttl(MINUTE).timeout(MINUTE).watchTimeout(MINUTE);

  /** An application's service that writes each key under a lock of the same name. */
  private static final class LockingStore extends KVGrpc.KVImplBase {
    private final Registry registry;

    LockingStore(Registry registry) {
      this.registry = registry;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> response) {
      String key = request.getKey().toStringUtf8();
      try (HeldLock lock = registry.lock(key, Duration.ZERO).orElseThrow()) {
        lock.put(key, request.getValue().toByteArray()).join();
      } catch (InterruptedException | RuntimeException failure) {
        response.onError(Status.INTERNAL.withDescription(failure.toString()).asException());
        return;
      }
      response.onNext(PutResponse.getDefaultInstance());
      response.onCompleted();
    }
  }

  @Test
  void locks_in_handlers_cause_no_failure_and_no_warning() throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      for (String member : cluster.endpoints()) {
        awaitServing(member);
      }
      EtcdAddress members = EtcdAddress.of(cluster.endpoints().toArray(String[]::new));
      PrintStream original = System.err;
      System.setErr(new PrintStream(log, true, UTF_8));
      try (Registry registry = Registry.connect(members, LONG_TIMEOUTS)) {
        LoggerFactory.getLogger(Registry.class).warn("the log is captured");
        sendRequests(new LockingStore(registry), Scaled.count(120, 1_200));
      } finally {
        System.setErr(original);
      }
    }
    assertThat(log.toString(UTF_8))
        .contains("the log is captured")
        .doesNotContainPattern("(WARN|ERROR).* registry[.]");
  }

  private static void awaitServing(String member) {
    try (Registry registry = Registry.connect(EtcdAddress.of(member), LONG_TIMEOUTS)) {
      registry.view("orders").first().join();
    }
  }

  private static void sendRequests(LockingStore store, int count) throws Exception {
    String name = InProcessServerBuilder.generateName();
    Server server = InProcessServerBuilder.forName(name).addService(store).build().start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
    try (ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
      List<Callable<PutResponse>> calls = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        PutRequest request =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("order:" + i)).build();
        calls.add(() -> KVGrpc.newBlockingStub(channel).put(request));
      }
      for (Future<PutResponse> response : callers.invokeAll(calls)) {
        response.get();
      }
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
