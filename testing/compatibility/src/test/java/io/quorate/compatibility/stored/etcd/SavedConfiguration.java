package io.quorate.compatibility.stored.etcd;

import static io.quorate.compatibility.stored.Readers.get;
import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Freshness;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.ServiceLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;

/**
 * The registry's cache files of a configuration, and of instances in the layouts of Go's
 * registries.
 */
public final class SavedConfiguration implements Store {
  private static RegistryConfig config(Path directory) {
    return RestoredEtcd.CONFIG.namespace("shop").directory(directory);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    ManagedChannel unreachable = InProcessChannelBuilder.forName("absent").build();
    try (Registry registry =
        Registry.connect(
            EtcdAddress.of(unreachable),
            config(fixture.directory).watchTimeout(Duration.ofMillis(500)))) {
      var limits = registry.config("limits", all -> new TreeMap<>(all));
      waitUntil(
          "the saved configuration is used", () -> limits.freshness() instanceof Freshness.Saved);
      fixture.report(
          "limits of revision %d, saved at %s: %s"
              .formatted(
                  limits.current().revision(),
                  ((Freshness.Saved) limits.freshness()).at(),
                  limits.current().value()));
      for (ServiceLayout layout : RestoredEtcd.LAYOUTS) {
        var view = registry.withLayout(layout).view("stock");
        get(view.when(seen -> seen.freshness() instanceof Freshness.Saved))
            .instances()
            .forEach(each -> fixture.report(RestoredEtcd.describe(each)));
      }
    } finally {
      unreachable.shutdownNow();
    }
  }
}
