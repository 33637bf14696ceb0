package io.quorate.compatibility.stored.etcd;

import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Freshness;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.ServiceSnapshot;
import java.time.Duration;
import java.util.List;

/** The registry's cache files of instances, for a start while etcd is unavailable. */
public final class SavedInstances implements Store {
  private static final List<String> SERVICES = List.of("orders", "stock");

  @Override
  public void read(Fixture fixture) throws Exception {
    ManagedChannel unreachable = InProcessChannelBuilder.forName("absent").build();
    RegistryConfig config =
        RegistryConfig.defaults().directory(fixture.directory).watchTimeout(Duration.ofMillis(500));
    try (Registry registry = Registry.connect(EtcdAddress.of(unreachable), config)) {
      for (String service : SERVICES) {
        ServiceSnapshot found =
            registry
                .view(service)
                .when(seen -> !(seen.freshness() instanceof Freshness.Unknown))
                .get();
        if (found.freshness() instanceof Freshness.Saved saved) {
          fixture.report(service + " was saved at " + saved.at());
          found.instances().forEach(each -> fixture.report(Keys.describe(each)));
        }
      }
    } finally {
      unreachable.shutdownNow();
    }
  }
}
