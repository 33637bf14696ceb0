package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import io.quorate.testsupport.ByteService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A participant on HTTP and gRPC that gives the response which a request's body names. */
final class FailingParticipant implements AutoCloseable {
  /** The status of a request that is never answered. */
  static final int HANG = -1;

  /** The status of a request whose connection is closed without a response. */
  static final int CLOSE = -2;

  /**
   * A response in both protocols.
   *
   * @param header a header or trailer of the participant protocol, or empty
   */
  record Response(
      int status, Status.Code code, String header, String text, @Nullable Receipt receipt) {
    static final Response APPLIED = new Response(200, Status.Code.OK, "", "", Receipt.APPLIED);

    static Response plain(int status, Status.Code code) {
      return new Response(status, code, "", "failed", null);
    }
  }

  private final List<Response> responses = new CopyOnWriteArrayList<>();
  private final HttpServer http;
  private final ByteService grpc;

  FailingParticipant() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    http = HttpServer.create(address, 1_000);
    http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    http.createContext("/", this::respond);
    http.start();
    grpc =
        new ByteService(
            NettyServerBuilder.forAddress(address).intercept(TxGrpc.serverInterceptor()),
            this::respond);
  }

  int port() {
    return http.getAddress().getPort();
  }

  ByteService.Stub stub() {
    return grpc.stub();
  }

  /** Returns the body of a request that gets this response. */
  synchronized String requestFor(Response response) {
    if (!responses.contains(response)) {
      responses.add(response);
    }
    return Integer.toString(responses.indexOf(response));
  }

  private Response responseTo(byte[] request) {
    return responses.get(Integer.parseInt(new String(request, UTF_8)));
  }

  private void respond(HttpExchange exchange) throws IOException {
    Response response = responseTo(exchange.getRequestBody().readAllBytes());
    if (response.status() == HANG) {
      return; // The client closes the connection when it gives up.
    }
    try (exchange) {
      if (response.status() == CLOSE) {
        return;
      }
      var request = exchange.getRequestHeaders();
      var headers = exchange.getResponseHeaders();
      if (response.receipt() != null && request.containsKey(TxHeaders.ID)) {
        String key = requireNonNull(request.getFirst(TxHeaders.IDEMPOTENCY_KEY)).replace("\"", "");
        headers.set(TxHeaders.RECEIPT, response.receipt() + " " + key);
      }
      if (!response.header().isEmpty()) {
        headers.set(response.header(), "true");
      }
      if (response.status() / 100 == 3) {
        headers.set("Location", "/login");
      }
      byte[] body = response.text().getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private void respond(byte[] request, StreamObserver<byte[]> observer) {
    Response response = responseTo(request);
    if (response.status() == HANG) {
      return;
    }
    if (response.receipt() != null) {
      TxGrpc.current().ifPresent(response.receipt()::issue);
    }
    if (response.code() == Status.Code.OK) {
      observer.onNext(new byte[0]);
      observer.onCompleted();
      return;
    }
    Metadata trailers = new Metadata();
    if (!response.header().isEmpty()) {
      trailers.put(Metadata.Key.of(response.header(), Metadata.ASCII_STRING_MARSHALLER), "1000");
    }
    observer.onError(
        response.code().toStatus().withDescription(response.text()).asException(trailers));
  }

  @Override
  public void close() {
    http.stop(0);
    grpc.close();
  }
}
