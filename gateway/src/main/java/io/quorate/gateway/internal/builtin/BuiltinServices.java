package io.quorate.gateway.internal.builtin;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.health.v1.HealthProto;
import io.grpc.reflection.v1.ServerReflectionProto;
import io.quorate.gateway.internal.call.Backend;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.guard.Guards;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Adds the gateway's own services to its route tables. One instance outlives all reloads. */
public final class BuiltinServices {
  /** The name of the health service. */
  public static final String HEALTH = "grpc.health.v1.Health";

  /** The names of the reflection service. */
  public static final List<String> REFLECTION =
      List.of("grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection");

  /**
   * The services that are enabled.
   *
   * @param reflection who may use reflection, if it is enabled
   */
  public record Config(boolean health, Optional<GuardRules> reflection) {}

  private final HealthService health = new HealthService();

  /**
   * Adds the enabled services to a table that is being built.
   *
   * @param routes returns that table, or a later one, once requests reach it
   */
  @SuppressWarnings("deprecation") // Many clients still use only v1alpha.
  public void addTo(
      RouteTable.Builder table, Config config, Guards guards, Supplier<RouteTable> routes) {
    if (config.health()) {
      Backend backend = new Backend(new LocalChannel(health), guards.of(GuardRules.none(HEALTH)));
      add(table, HealthProto.getDescriptor(), backend);
    }
    if (config.reflection().isPresent()) {
      Backend backend =
          new Backend(
              new LocalChannel(new ReflectionService(routes)),
              guards.of(config.reflection().get()));
      add(table, ServerReflectionProto.getDescriptor(), backend);
      add(table, io.grpc.reflection.v1alpha.ServerReflectionProto.getDescriptor(), backend);
    }
  }

  private static void add(RouteTable.Builder table, FileDescriptor file, Backend backend) {
    table.add(file.getServices().getFirst(), backend, List.of());
  }

  /** Sets the service names that the health service recognizes. */
  public void serve(Set<String> services) {
    health.serve(services);
  }

  /** Reports to health checks that the gateway is shutting down. */
  public void drain() {
    health.drain();
  }
}
