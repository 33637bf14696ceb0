package io.quorate.registrysoak;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.grpc.RegistryNameResolverProvider;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/** A process with many consumers, each with a registry and a channel of its own. */
final class Clients {
  /** A call is idempotent: it is repeated until it is answered, for ten seconds. */
  private static final int ATTEMPTS = 20;

  private static final Duration LIMIT = Duration.ofMillis(500);

  /**
   * Calls since the last report by their time: eight buckets for each power of two of microseconds.
   */
  private final AtomicLongArray times = new AtomicLongArray(8 * 40);

  private final AtomicLong repeated = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();

  private Clients() {}

  /** Arguments: etcd's URL, the number of consumers, and of all their calls in a second. */
  public static void main(String[] arguments) throws Exception {
    int consumers = Integer.parseInt(arguments[1]);
    long pauseNanos = Duration.ofSeconds(consumers).toNanos() / Integer.parseInt(arguments[2]);
    Clients clients = new Clients();
    for (int i = 0; i < consumers; i++) {
      Registry registry = Registry.connect(EtcdAddress.of(arguments[0]));
      ManagedChannel channel =
          Grpc.newChannelBuilder(
                  "registry:///" + Servers.SERVICE, InsecureChannelCredentials.create())
              .setNameResolverArg(RegistryNameResolverProvider.REGISTRY, registry)
              .build();
      KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(channel);
      long first = System.nanoTime() + pauseNanos * i / consumers;
      Thread.ofVirtual().start(() -> clients.callAll(stub, first, pauseNanos));
    }
    Worker.serve(clients::figures);
  }

  /** Calls at fixed times, so that a slow answer does not hide the wait of those behind it. */
  private void callAll(KVGrpc.KVBlockingStub stub, long firstNanos, long pauseNanos) {
    // The first one waits until the channel is connected.
    var unused = stub.withWaitForReady().range(RangeRequest.getDefaultInstance());
    long missed = Math.max(0, System.nanoTime() - firstNanos) / pauseNanos + 1;
    for (long next = firstNanos + missed * pauseNanos; true; next += pauseNanos) {
      for (long left = next - System.nanoTime(); left > 0; left = next - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      call(stub);
      long micros = Math.max(1, (System.nanoTime() - next) / 1_000);
      times.incrementAndGet(bucket(micros));
    }
  }

  private void call(KVGrpc.KVBlockingStub stub) {
    for (int attempt = 1; true; attempt++) {
      try {
        var unused =
            stub.withDeadlineAfter(LIMIT.toNanos(), NANOSECONDS)
                .range(RangeRequest.getDefaultInstance());
        return;
      } catch (StatusRuntimeException failure) {
        if (attempt == ATTEMPTS) {
          failed.incrementAndGet();
          System.err.println("failed: " + failure.getStatus());
          return;
        }
        repeated.incrementAndGet();
      }
    }
  }

  private static int bucket(long micros) {
    int power = 63 - Long.numberOfLeadingZeros(micros);
    int eighth = power < 3 ? 0 : (int) (micros >> (power - 3)) & 7;
    return 8 * power + eighth;
  }

  /** The upper end of a bucket. */
  private static long micros(int bucket) {
    return ((9L + (bucket % 8)) << (bucket / 8)) / 8;
  }

  private static long percentile(long[] times, double share) {
    long left = (long) Math.ceil(LongStream.of(times).sum() * share);
    for (int i = 0; i < times.length; i++) {
      left -= times[i];
      if (left <= 0) {
        return micros(i);
      }
    }
    return 0;
  }

  private Map<String, Long> figures() {
    Map<String, Long> figures = new TreeMap<>(Resources.now());
    long[] taken = new long[times.length()];
    Arrays.setAll(taken, each -> times.getAndSet(each, 0));
    figures.put("calls", LongStream.of(taken).sum());
    figures.put("repeated", repeated.getAndSet(0));
    figures.put("failed", failed.getAndSet(0));
    figures.put("p50", percentile(taken, 0.5));
    figures.put("p99", percentile(taken, 0.99));
    figures.put("p999", percentile(taken, 0.999));
    return figures;
  }
}
