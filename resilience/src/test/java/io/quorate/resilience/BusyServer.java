package io.quorate.resilience;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * A real gRPC server with a small thread pool, and a load generator, in virtual time. The clock
 * advances only when every call is blocked, so results do not depend on the machine's speed. Each
 * completed call starts a fixed number of new ones, which sets the load relative to the capacity.
 */
final class BusyServer implements AutoCloseable {
  private static final MethodDescriptor<String, String> FIND = TextMethod.unary("Stock/Find", true);

  /** Every n-th call is critical. */
  private static final int CRITICAL = 10;

  private static final int CALLERS = 50;

  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The number of calls that reached a handler, that succeeded, and that were critical and
   * succeeded.
   */
  record Result(int handled, int succeeded, int criticalSucceeded) {}

  /** A call that occupies a server thread. */
  private record Work(String call, long begunNanos, CountDownLatch end) {}

  /** An admitted call whose client awaits the response. */
  private record Waiting(long begunNanos, boolean isCritical, ListenableFuture<String> response) {}

  private final int threads;
  private final ExecutorService workers;
  private final TestServer server;
  private final Channel channel;
  private final Channel critical;
  private final Queue<Work> working = new ConcurrentLinkedQueue<>();
  private final Map<String, Waiting> waiting = new LinkedHashMap<>();
  private final List<ListenableFuture<String>> refused = new ArrayList<>();
  private final Semaphore changes = new Semaphore(0);
  private final AtomicInteger arrived = new AtomicInteger();
  private final AtomicInteger handled = new AtomicInteger();
  private volatile long now;
  private final ServerLimit limit;
  private int left;
  private int sent;

  BusyServer(int threads) throws IOException {
    this.threads = threads;
    workers = Executors.newFixedThreadPool(threads);
    AtomicReference<ServerLimit> protection = new AtomicReference<>();
    server =
        TestServer.unary(
            FIND,
            this::work,
            builder -> {
              protection.set(
                  ServerLimit.protect(builder.executor(workers), "stock", 4, 1_000, () -> now));
              builder.addStreamTracerFactory(new Arrivals());
            });
    limit = protection.get();
    channel = server.channel();
    Metadata headers = new Metadata();
    CallContext.write(Importance.CRITICAL, headers);
    critical =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private String work(String call) throws InterruptedException {
    handled.incrementAndGet();
    Work work = new Work(call, now, new CountDownLatch(1));
    working.add(work);
    changes.release();
    try {
      work.end.await();
    } finally {
      working.remove(work); // Also reached when a cancellation interrupts the handler.
      changes.release();
    }
    return call;
  }

  /**
   * Makes calls and waits for all of them.
   *
   * @param load the number of new calls for each completed one
   * @param work the service time of one call
   */
  Result call(int calls, int load, Duration work) throws Exception {
    handled.set(0);
    left = calls;
    int succeeded = 0;
    int criticalSucceeded = 0;
    begin(CALLERS);
    while (!waiting.isEmpty()) {
      await(this::isQuiescent);
      Work next = working.element();
      Map.Entry<String, Waiting> oldest = waiting.entrySet().iterator().next();
      long workEnd = next.begunNanos + work.toNanos();
      long deadline = oldest.getValue().begunNanos + CLIENT_TIMEOUT.toNanos();
      now = Math.max(now, Math.min(workEnd, deadline));
      int others = limit.inFlight() - 1;
      if (deadline < workEnd) {
        oldest.getValue().response.cancel(true);
        waiting.remove(oldest.getKey());
      } else {
        next.end.countDown();
        Waiting completed = requireNonNull(waiting.remove(next.call));
        completed.response.get();
        succeeded++;
        criticalSucceeded += completed.isCritical ? 1 : 0;
      }
      await(() -> limit.inFlight() == others);
      begin(load);
    }
    for (ListenableFuture<String> each : refused) {
      assertThat(each)
          .failsWithin(Duration.ofSeconds(30))
          .withThrowableThat()
          .withMessageContaining("RESOURCE_EXHAUSTED");
    }
    refused.clear();
    return new Result(handled.get(), succeeded, criticalSucceeded);
  }

  /** Starts calls sequentially, waiting until each has been admitted or rejected. */
  private void begin(int calls) throws InterruptedException {
    for (int i = 0; i < calls && left > 0; i++) {
      String call = Integer.toString(left--);
      boolean isCritical = left % CRITICAL == 0;
      int others = limit.inFlight();
      ListenableFuture<String> response =
          ClientCalls.futureUnaryCall(
              (isCritical ? critical : channel).newCall(FIND, CallOptions.DEFAULT), call);
      int number = ++sent;
      await(() -> arrived.get() == number);
      if (limit.inFlight() > others) {
        waiting.put(call, new Waiting(now, isCritical, response));
      } else {
        refused.add(response);
      }
    }
  }

  /** Counts arrivals. It runs after the limit's tracer, so admission has been decided by then. */
  private final class Arrivals extends ServerStreamTracer.Factory {
    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
      return new ServerStreamTracer() {
        @Override
        public Context filterContext(Context context) {
          arrived.incrementAndGet();
          changes.release();
          return context;
        }

        @Override
        public void streamClosed(Status status) {
          changes.release();
        }
      };
    }
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      changes.acquire();
    }
  }

  /** Returns whether as many handlers run as possible, and none belongs to a finished call. */
  private boolean isQuiescent() {
    return working.size() == Math.min(threads, limit.inFlight())
        && working.stream().allMatch(each -> waiting.containsKey(each.call));
  }

  @Override
  public void close() {
    server.close();
    workers.shutdownNow();
  }
}
