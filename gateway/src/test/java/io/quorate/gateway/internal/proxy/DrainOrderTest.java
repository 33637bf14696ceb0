package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.http.HttpLimits;
import io.quorate.gateway.internal.http.HttpServer;
import io.quorate.gateway.internal.http.Shutdown;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The order of a drain's steps, relative to other work on the event loops. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DrainOrderTest {
  private final BlockingQueue<Response> open = new LinkedBlockingQueue<>();
  private final List<Wire> clients = new ArrayList<>();
  private HttpServer server;
  private volatile boolean respondsImmediately;

  /** Responds once: with 200 if it completes, or with 503 if the drain ends it first. */
  private final class Response implements Exchange.Listener {
    final Exchange exchange;
    private boolean isSent;

    Response(Exchange exchange) {
      this.exchange = exchange;
    }

    void send(String status) {
      if (!isSent) {
        isSent = true;
        exchange.headers(Head.empty().status(status), true);
      }
    }

    @Override
    public void onEnd() {
      if (respondsImmediately) {
        send("200");
      }
      open.add(this);
    }

    @Override
    public void onDrain(long endNanos) {
      send("503");
    }

    @Override
    public void onData(ByteBuf data) {}

    @Override
    public void onCancel() {}

    @Override
    public void onWritable() {}
  }

  @BeforeEach
  void start() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = HttpServer.start(address, Optional.empty(), HttpLimits.defaults(), Response::new);
  }

  @AfterEach
  void stop() throws IOException {
    for (Wire each : clients) {
      each.close();
    }
    server.close();
  }

  private void send(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
      clients.add(new Wire(socket).send(Site.head("GET /", "Connection: close")));
    }
  }

  private void assertAllSucceed() throws IOException {
    for (Wire each : clients) {
      assertThat(each.head().status()).isEqualTo(200);
      each.close();
    }
  }

  /** Occupies an event loop, which meanwhile runs the tasks of other threads but does not poll. */
  private static void runSlowTasks(Executor loop, int count) {
    if (count > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      loop.execute(() -> runSlowTasks(loop, count - 1));
    }
  }

  /** An event loop runs its timers in order, however late it is. */
  @Test
  void no_stream_is_ended_in_the_first_half_of_the_drain() throws Exception {
    send(50);
    await().until(() -> open.size() == 50);
    for (Response each : open) {
      var unused = each.exchange.eventLoop().schedule(() -> each.send("200"), 1, TimeUnit.SECONDS);
    }

    server.drain(new Shutdown(Duration.ZERO, Duration.ofSeconds(2), true));

    assertAllSucceed();
  }

  /** Closing a listener resets the connections in its backlog, which a proxy reports as 502. */
  @Test
  void a_busy_gateway_serves_the_connections_that_it_has_not_accepted_yet() throws Exception {
    respondsImmediately = true;
    int loops = Runtime.getRuntime().availableProcessors();
    send(loops);
    await().until(() -> open.size() == loops);
    CountDownLatch busy = new CountDownLatch(loops);
    CompletableFuture<Void> resume = new CompletableFuture<>();
    Thread draining =
        new Thread(() -> server.drain(new Shutdown(Duration.ZERO, Duration.ofMinutes(2), true)));
    try {
      for (Response each : open) {
        each.exchange
            .eventLoop()
            .execute(() -> {
              busy.countDown();
              resume.join();
              runSlowTasks(each.exchange.eventLoop(), 30);
            });
      }
      busy.await();
      send(100);
      draining.start();
      await()
          .until(() ->
              Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING)
                  .contains(draining.getState()));
    } finally {
      resume.complete(null);
    }

    assertAllSucceed();
    draining.join();
  }
}
