import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.grpc.RegistryNameResolverProvider;
import java.util.List;
import java.util.Map;

/** Registers a service, discovers it, and calls it by name under a policy. */
final class UseDiscovery {
  private UseDiscovery() {}

  static void run(Echo echo, Etcd etcd) throws Exception {
    try (Registry registry = Registry.connect(EtcdAddress.of(etcd.url()))) {
      Instance instance = Instance.of("echo", "127.0.0.1").port("grpc", echo.port());
      registry.register(instance).published().join();
      registry.view("echo").when(now -> !now.serving().isEmpty()).join();

      UsePolicy.call(byName(registry));

      Map<String, ?> breakers =
          Map.of("loadBalancingConfig", List.of(Map.of("quorate_breaker", Map.of())));
      Echo.callAndClose(
          byName(registry)
              .setNameResolverArg(RegistryNameResolverProvider.SERVICE_CONFIG, breakers)
              .build());
    }
  }

  private static ManagedChannelBuilder<?> byName(Registry registry) {
    return Grpc.newChannelBuilder("registry:///echo", InsecureChannelCredentials.create())
        .setNameResolverArg(RegistryNameResolverProvider.REGISTRY, registry);
  }
}
