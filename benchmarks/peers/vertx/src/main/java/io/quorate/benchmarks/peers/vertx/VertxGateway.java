package io.quorate.benchmarks.peers.vertx;

import io.quorate.benchmarks.greeting.GreetRequest;
import io.quorate.benchmarks.greeting.Greeting;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.transcoding.MethodTranscodingOptions;
import io.vertx.grpc.transcoding.TranscodingServiceMethod;

/**
 * Transcodes by Vert.x' server, and forwards each request by its client; one on each event loop.
 */
public final class VertxGateway extends VerticleBase {
  private static final String HOST = "127.0.0.1";
  private static final ServiceName GREETER = ServiceName.create("bench", "Greeter");
  private static final String GREET = "Greet";

  private static final ServiceMethod<Greeting, GreetRequest> CALL =
      ServiceMethod.client(
          GREETER,
          GREET,
          GrpcMessageEncoder.encoder(),
          GrpcMessageDecoder.decoder(Greeting.newBuilder()));

  private static final TranscodingServiceMethod<GreetRequest, Greeting> REQUEST =
      TranscodingServiceMethod.server(
          GREETER,
          GREET,
          GrpcMessageEncoder.encoder(),
          GrpcMessageDecoder.decoder(GreetRequest.newBuilder()),
          new MethodTranscodingOptions()
              .setHttpMethod(HttpMethod.POST)
              .setPath("/v1/greetings/{name}")
              .setBody("*"));

  private final int port;
  private final SocketAddress service;

  private VertxGateway(int port, SocketAddress service) {
    this.port = port;
    this.service = service;
  }

  /** Runs until it is killed. The arguments are its port and that of the service. */
  public static void main(String[] arguments) {
    int port = Integer.parseInt(arguments[0]);
    SocketAddress service = SocketAddress.inetSocketAddress(Integer.parseInt(arguments[1]), HOST);
    Vertx.vertx()
        .deployVerticle(
            () -> new VertxGateway(port, service),
            new DeploymentOptions().setInstances(Runtime.getRuntime().availableProcessors()))
        .await();
  }

  @Override
  public Future<?> start() {
    GrpcClient client = GrpcClient.client(vertx);
    return vertx
        .createHttpServer()
        .requestHandler(
            GrpcServer.server(vertx).callHandler(REQUEST, request -> forward(client, request)))
        .listen(port, HOST);
  }

  private void forward(GrpcClient client, GrpcServerRequest<GreetRequest, Greeting> request) {
    request.handler(
        message ->
            client
                .request(service, CALL)
                .compose(
                    call -> {
                      var unused = call.end(message);
                      return call.response().compose(answer -> answer.last());
                    })
                .onSuccess(answer -> request.response().end(answer))
                .onFailure(failed -> request.response().status(GrpcStatus.UNAVAILABLE).end()));
  }
}
