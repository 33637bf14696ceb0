package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.quorate.gateway.TlsClients;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.http.HttpLimits;
import io.quorate.gateway.internal.http.HttpServer;
import io.quorate.gateway.internal.http.Shutdown;
import io.quorate.gateway.internal.http.TlsFiles;
import io.quorate.testkit.tls.Certificates;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A drain that begins while TLS clients wait in the listener's backlog. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsBacklogTest {
  private static final int CLIENTS = 100;

  private final Set<EventLoop> loops = ConcurrentHashMap.newKeySet();
  private final CountDownLatch greeted = new CountDownLatch(CLIENTS);
  private final CompletableFuture<Void> loopsResume = new CompletableFuture<>();
  private final CompletableFuture<Void> clientsResume = new CompletableFuture<>();

  /** Pauses a handshake after its first message. */
  private final class DistantSocket extends Socket {
    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(super.getInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          greeted.countDown();
          clientsResume.join();
          return super.read(bytes, offset, length);
        }
      };
    }
  }

  private Exchange.Listener respond(Exchange exchange) {
    loops.add(exchange.eventLoop());
    exchange.headers(Head.empty().status("200"), true);
    return Exchange.Listener.ANSWERED;
  }

  private static int get(HttpServer server, SSLContext tls, Socket socket) throws IOException {
    socket.connect(server.address());
    try (Wire wire =
        new Wire(
            tls.getSocketFactory().createSocket(socket, "localhost", socket.getPort(), true))) {
      return wire.send(Site.head("GET /")).head().status();
    }
  }

  private void blockLoops() throws InterruptedException {
    CountDownLatch blocked = new CountDownLatch(loops.size());
    for (EventLoop loop : loops) {
      loop.execute(() -> {
        blocked.countDown();
        loopsResume.join();
      });
    }
    blocked.await();
  }

  @Test
  void all_are_served_even_if_their_handshakes_outlast_the_idle_connections(@TempDir Path files)
      throws Exception {
    Certificates.make(files, "gateway", "dns:localhost");
    var identity =
        new TlsFiles(files.resolve("gateway.crt"), files.resolve("gateway.key"), Optional.empty());
    SSLContext tls = TlsClients.trusting(identity.certificates());
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var clients = Executors.newVirtualThreadPerTaskExecutor();
        HttpServer server =
            HttpServer.start(address, Optional.of(identity), HttpLimits.defaults(), this::respond);
        Socket silent = new Socket()) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        assertThat(get(server, tls, new Socket())).isEqualTo(200);
      }
      List<Future<Integer>> responses = new ArrayList<>();
      Thread draining =
          new Thread(() -> server.drain(new Shutdown(Duration.ZERO, Duration.ofMinutes(2), true)));
      try {
        blockLoops();
        silent.connect(server.address());
        for (int i = 0; i < CLIENTS; i++) {
          responses.add(clients.submit(() -> get(server, tls, new DistantSocket())));
        }
        greeted.await();
        draining.start();
        await().until(() -> draining.getState() == Thread.State.TIMED_WAITING);
        loopsResume.complete(null);
        new Wire(silent).rest();
      } finally {
        loopsResume.complete(null);
        clientsResume.complete(null);
      }
      for (Future<Integer> each : responses) {
        assertThat(each.get()).isEqualTo(200);
      }
      draining.join();
    }
  }
}
