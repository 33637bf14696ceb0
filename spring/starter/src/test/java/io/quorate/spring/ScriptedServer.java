package io.quorate.spring;

import static io.quorate.testsupport.ClientModel.BROKEN_BODY;
import static io.quorate.testsupport.ClientModel.NO_CONNECTION;
import static io.quorate.testsupport.ClientModel.NO_RESPONSE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import io.quorate.harness.TcpProxy;
import io.quorate.testsupport.ByteService;
import io.quorate.testsupport.ClientModel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server on HTTP and gRPC whose requests end as a test expects: with a status, with {@link
 * #HANG}, or as a constant of {@link ClientModel} describes.
 */
final class ScriptedServer implements AutoCloseable {
  /** The end of a request that never gets a response. */
  static final int HANG = -2;

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ByteService grpc =
      new ByteService(
          NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0)), this::respond);
  private final TcpProxy proxy = new TcpProxy(grpc.port(), ScriptedServer::forward);

  // Each expectation has its own listener and count, so that a late request cannot reach the next.
  private ServerSocket listener = new ServerSocket();
  private ManagedChannel channel = ByteService.channelTo(proxy.port());
  private volatile AtomicInteger received = new AtomicInteger();
  private volatile int[] ends = {};

  ScriptedServer() throws IOException {}

  /** Sets the ends of the next requests. */
  void expect(int... next) throws IOException {
    listener.close();
    channel.shutdownNow();
    ends = next;
    received = new AtomicInteger();
    ServerSocket own = new ServerSocket(0, 0, LOOPBACK);
    AtomicInteger count = received;
    listener = own;
    channel = ByteService.channelTo(next[0] == NO_CONNECTION ? own.getLocalPort() : proxy.port());
    if (next[0] == NO_CONNECTION) {
      own.close();
    }
    Thread.startVirtualThread(() -> serve(own, next, count));
  }

  int httpPort() {
    return listener.getLocalPort();
  }

  ByteService.Stub stub() {
    return new ByteService.Stub(channel, CallOptions.DEFAULT);
  }

  int received() {
    return received.get();
  }

  private static void serve(ServerSocket listener, int[] ends, AtomicInteger count) {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept()) {
        var request = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        skip(request);
        int index = Math.min(count.getAndIncrement(), ends.length - 1);
        if (index + 1 < ends.length && ends[index + 1] == NO_CONNECTION) {
          listener.close();
        }
        if (ends[index] == HANG) {
          request.read();
        } else if (ends[index] != NO_RESPONSE) {
          socket.getOutputStream().write(response(ends[index]).getBytes(US_ASCII));
        }
      } catch (IOException closed) {
        // The client has given up, or the next expectation has begun.
      }
    }
  }

  /** Reads a whole request, because closing a socket with unread data resets the connection. */
  private static void skip(BufferedReader request) throws IOException {
    long length = -1;
    for (String line; (line = request.readLine()) != null && !line.isEmpty(); ) {
      if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
        length = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
      }
    }
    if (length >= 0) {
      request.skip(length);
      return;
    }
    for (String line; (line = request.readLine()) != null && !line.equals("0"); ) {
      // The chunks of the body.
    }
    request.readLine();
  }

  private static String response(int end) {
    return "HTTP/1.1 %d -\r\nConnection: close\r\nContent-Type: text/plain\r\n%sContent-Length: %d\r\n\r\ntext"
        .formatted(
            end == BROKEN_BODY ? 200 : end,
            end == 409 ? TxHeaders.REFUSED + ": true\r\n" : end == 429 ? "Retry-After: 0\r\n" : "",
            end == BROKEN_BODY ? 100 : 4);
  }

  private void respond(byte[] request, StreamObserver<byte[]> observer) {
    int end = ends[Math.min(received.getAndIncrement(), ends.length - 1)];
    switch (end) {
      case HANG -> {}
      case NO_RESPONSE -> proxy.links().forEach(TcpProxy.Link::close);
      case BROKEN_BODY -> {
        observer.onNext(new byte[1]);
        proxy.links().forEach(TcpProxy.Link::close);
      }
      case 200 -> {
        observer.onNext(new byte[1]);
        observer.onCompleted();
      }
      case 409 -> observer.onError(TxGrpc.refusal("declined"));
      case 425 -> observer.onError(TxGrpc.ongoing(Duration.ofSeconds(1)));
      case 429 -> observer.onError(Status.RESOURCE_EXHAUSTED.asException());
      case 504 -> observer.onError(Status.UNAVAILABLE.asException());
      default -> observer.onError(Status.INTERNAL.asException());
    }
  }

  private static void forward(TcpProxy.Link link) throws IOException {
    link.client.getInputStream().transferTo(link.server.getOutputStream());
  }

  @Override
  public void close() throws IOException {
    listener.close();
    channel.shutdownNow();
    proxy.close();
    grpc.close();
  }
}
