package io.quorate.registry.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class GrpcHealthTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  @Timeout(300)
  void the_check_reports_the_health_of_a_server_or_of_one_service() throws Exception {
    HealthStatusManager health = new HealthStatusManager();
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name).addService(health.getHealthService()).build().start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
    GrpcHealth whole = new GrpcHealth(channel, "", LIMIT);
    GrpcHealth orders = new GrpcHealth(channel, "Orders", LIMIT);

    assertThat(whole.getAsBoolean()).isTrue();
    assertThat(orders.getAsBoolean()).isFalse(); // The service is not registered yet.
    health.setStatus("Orders", ServingStatus.SERVING);
    assertThat(orders.getAsBoolean()).isTrue();
    health.setStatus("Orders", ServingStatus.NOT_SERVING);
    assertThat(orders.getAsBoolean()).isFalse();

    server.shutdownNow().awaitTermination();
    assertThat(whole.getAsBoolean()).isFalse();
    channel.shutdownNow();
  }
}
