package io.quorate.gateway.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorate.gateway.Gateway;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes a gRPC and a JSON call through a gateway on loopback, so that the JVM can archive the
 * classes that a start needs. The launcher runs it after a build.
 *
 * <p>After the JDK or a jar changes, renewing the archive delays one shutdown by a second or two. A
 * Java agent or the user's own archive turns the archive off.
 */
final class TrainingRun {
  private TrainingRun() {}

  private static String routes(int port) {
    return String.format(
        Locale.ROOT,
        """
        listen: 127.0.0.1:0
        status: 127.0.0.1:0
        services:
          - name: grpc.health.v1.Health
            to: dns:///127.0.0.1:%d
            policy: timeout=60s
            http:
              - {method: Check, get: /health}
        """,
        port);
  }

  /** Takes no arguments. */
  public static void main(String[] arguments) throws IOException {
    GatewayTool.setProperties();
    answers();
    System.exit(0);
  }

  /** Returns the responses to both calls. */
  static List<String> answers() throws IOException {
    Server service =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new HealthStatusManager().getHealthService())
            .addService(ProtoReflectionServiceV1.newInstance())
            .build()
            .start();
    Path file = Files.createTempFile("gateway", ".yaml");
    try (Gateway gateway = Gateway.start(Files.writeString(file, routes(service.getPort())))) {
      awaitDescriptors(gateway);
      return List.of(byGrpc(gateway.address()), byJson(gateway.address()));
    } finally {
      service.shutdownNow();
      Files.delete(file);
    }
  }

  /** On a slow machine, the gateway starts before reflection has supplied the JSON paths. */
  private static void awaitDescriptors(Gateway gateway) {
    for (int tenths = 0; tenths < 600; tenths++) {
      if (gateway.routes().stream().noneMatch(line -> line.contains(" not known yet: "))) {
        return;
      }
      LockSupport.parkNanos(100_000_000);
    }
  }

  private static String byGrpc(InetSocketAddress address) {
    ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    try {
      return HealthGrpc.newBlockingStub(channel)
          .check(HealthCheckRequest.getDefaultInstance())
          .getStatus()
          .name();
    } finally {
      channel.shutdownNow();
    }
  }

  private static String byJson(InetSocketAddress address) throws IOException {
    URI health = URI.create("http://127.0.0.1:" + address.getPort() + "/health");
    try (InputStream response = health.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(response.readAllBytes(), UTF_8);
    }
  }
}
