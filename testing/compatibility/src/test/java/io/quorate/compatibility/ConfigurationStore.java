package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.registry.ConfigView;
import io.quorate.registry.Configuration;
import io.quorate.registry.Registry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compatibility data for dynamic configuration: a version so large that it is stored in several
 * parts, and the local cache file.
 */
final class ConfigurationStore implements Store {
  private static final Map<String, String> LARGE =
      Map.of("first", "ab".repeat(350_000), "second", "cde".repeat(200_000));

  @Override
  public void write(Fixture fixture) throws IOException {
    Registry registry = RegistryStore.startEtcd(fixture);
    Configuration routes = registry.configuration("routes");
    routes.change(entries -> LARGE).join();
    routes.change(entries -> Map.of("home", "/shop", "retries", "3")).join();
    routes.history().join().forEach(v -> fixture.remember("version-" + v.number(), v.at()));
    fixture.remember("revision", registry.config("routes", TreeMap::new).first().join().revision());
    await("cache file")
        .until(() -> Files.exists(fixture.directory.resolve("cache/config/routes.json")));
  }

  @Override
  public void read(Fixture fixture) throws IOException {
    try (Registry offline = RegistryStore.connect(fixture)) {
      ConfigView<Map<String, String>> view = offline.config("routes", TreeMap::new);
      var cached = await().until(view::current, snapshot -> snapshot.value().isPresent());
      fixture.report(
          view.freshness().getClass().getSimpleName(), cached.value(), cached.revision());
    }
    Configuration routes = RegistryStore.startEtcd(fixture).configuration("routes");
    for (Configuration.Version v : routes.history().join()) {
      fixture.report("version", v.number(), v.at(), new TreeSet<>(v.entries().keySet()));
    }
    fixture.report("rollback", routes.rollback(1).join(), routes.entries().join().equals(LARGE));
  }
}
