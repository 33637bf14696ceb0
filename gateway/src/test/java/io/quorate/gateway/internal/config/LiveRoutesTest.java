package io.quorate.gateway.internal.config;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.core.time.Timers;
import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.shop.LateProto;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes are updated when a service's descriptor changes, without a configuration reload. */
@Timeout(300)
class LiveRoutesTest {
  /** The default timeout of 3 s is too short for the first call of a JVM on a busy machine. */
  private static final RegistryConfig LONG_TIMEOUT =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  private static byte[] descriptors(String path) {
    FileDescriptorProto.Builder file = LateProto.getDescriptor().toProto().toBuilder();
    file.getServiceBuilder(0)
        .getMethodBuilder(0)
        .getOptionsBuilder()
        .setExtension(AnnotationsProto.http, HttpRule.newBuilder().setGet(path).build());
    return FileDescriptorSet.newBuilder().addFile(file).build().toByteArray();
  }

  private static void put(Registry registry, String path) {
    String text = Base64.getEncoder().encodeToString(descriptors(path));
    registry.configuration("gateway").change(before -> Map.of("late", text)).join();
  }

  @Test
  @Tag("repeat")
  void changed_registry_descriptor_is_applied_unless_it_is_invalid(@TempDir Path directory)
      throws Exception {
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()), LONG_TIMEOUT);
        LiveRoutes routes =
            new LiveRoutes(new CompositeMeterRegistry(), List.of(), Duration.ofMillis(10))) {
      Path file =
          Files.writeString(
              directory.resolve("gateway.yaml"),
              """
              etcd: %s
              services: {name: shop.Late, to: 'dns:///a', descriptors: 'registry:///gateway/late'}
              """
                  .formatted(etcd.endpoint()));
      routes.change(GatewayFile.read(file));
      String unknown =
          "shop.Late: its paths are not known yet: registry:///gateway/late: no such entry";
      // The lookup is retried if the registry responds late.
      await().untilAsserted(() -> assertThat(routes.get().lines()).containsExactly(unknown));

      put(registry, "/first");
      await()
          .untilAsserted(() ->
              assertThat(routes.get().lines()).containsExactly("GET    /first → shop.Late.Get"));
      put(registry, "/{wrong");
      put(registry, "/second");
      await()
          .untilAsserted(() ->
              assertThat(routes.get().lines()).containsExactly("GET    /second → shop.Late.Get"));
      put(registry, "/{wrong");
      for (int reload = 0; reload < 100; reload++) {
        routes.change(GatewayFile.read(file));
        assertThat(routes.get().lines()).containsExactly("GET    /second → shop.Late.Get");
      }
    }
  }

  private static void change(LiveRoutes routes, Path directory, String text) throws IOException {
    routes.change(GatewayFile.read(Files.writeString(directory.resolve("gateway.yaml"), text)));
  }

  @Test
  void revisions_share_equal_descriptors_across_sources_and_rejected_files(@TempDir Path directory)
      throws Exception {
    Files.write(directory.resolve("a.pb"), descriptors("/same"));
    Files.write(directory.resolve("b.pb"), descriptors("/same"));
    Files.write(directory.resolve("c.pb"), descriptors("/{wrong"));
    String text = "services: {name: shop.Late, to: 'dns:///a', descriptors: %s.pb}";
    try (LiveRoutes routes = new LiveRoutes(new CompositeMeterRegistry(), List.of())) {
      change(routes, directory, text.formatted("a"));
      var first = routes.get().bindings().getFirst();

      assertThatThrownBy(() -> change(routes, directory, text.formatted("c")))
          .isInstanceOf(GatewayConfigException.class);
      change(routes, directory, text.formatted("b"));

      var second = routes.get().bindings().getFirst();
      assertThat(second.method()).isSameAs(first.method());
      assertThat(second.json().types()).isSameAs(first.json().types());
    }
  }

  @Test
  void only_the_previous_source_of_a_service_is_remembered(@TempDir Path directory)
      throws Exception {
    Files.write(directory.resolve("a.pb"), descriptors("/a"));
    Files.write(directory.resolve("b.pb"), descriptors("/b"));
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()), LONG_TIMEOUT);
        LiveRoutes routes = new LiveRoutes(new CompositeMeterRegistry(), List.of())) {
      String text =
          "etcd: "
              + etcd.endpoint()
              + "\nservices: {name: shop.Late, to: 'dns:///a', descriptors: '%s'}";
      String original = text.formatted("registry:///gateway/late");
      put(registry, "/first");
      change(routes, directory, original);
      await().until(() -> routes.get().unknown().isEmpty());
      put(registry, "/{wrong");

      change(routes, directory, text.formatted("a.pb"));
      change(routes, directory, original);
      assertThat(routes.get().lines()).containsExactly("GET    /first → shop.Late.Get");

      change(routes, directory, text.formatted("a.pb"));
      change(routes, directory, text.formatted("b.pb"));
      change(routes, directory, original);
      assertThat(routes.get().unknown()).containsExactly("shop.Late");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "services: [{name: a.A, to: '%1$s', descriptors: none, policy: limitMax=%2$d},"
            + " {name: a.B, to: '%1$s', descriptors: none, policy: limitMax=20}]",
        "routes: [{name: a, path: /a, to: 'http://%1$s', policy: limitMax=%2$d},"
            + " {name: b, path: /b, to: 'http://%1$s', policy: limitMax=20}]"
      })
  void gauges_show_the_maximum_of_the_active_policies(String text, @TempDir Path directory)
      throws Exception {
    var meters = new SimpleMeterRegistry();
    var limits = meters.find("quorate.resilience.limit");
    try (LiveRoutes routes = new LiveRoutes(meters, List.of())) {
      change(routes, directory, text.formatted("127.0.0.1:1", 30));
      assertThat(limits.gauges()).extracting(Gauge::value).containsExactly(30.0);
      var retries = meters.counter("quorate.resilience.retries", limits.gauge().getId().getTags());

      change(routes, directory, text.formatted("127.0.0.1:1", 10));
      assertThat(limits.gauges()).extracting(Gauge::value).containsExactly(20.0);
      assertThat(meters.getMeters()).contains(retries);

      change(routes, directory, text.formatted("127.0.0.1:2", 40));
      assertThat(limits.gauges()).extracting(Gauge::value).containsExactly(40.0);
      assertThat(meters.getMeters()).hasSize(3);
    }
  }

  @Test
  void a_revision_reads_an_entry_once_also_if_the_registry_is_unavailable(@TempDir Path directory)
      throws Exception {
    String place = "registry:///gateway/late";
    var cache = new DescriptorCache();
    try (Timers timers = Timers.system("test");
        Upstreams upstreams = new Upstreams(timers, new RegistryViews())) {
      StoredDescriptors revision;
      Optional<RegistryAccess> access;
      try (EtcdNode etcd = EtcdNode.temporary();
          Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()), LONG_TIMEOUT)) {
        put(registry, "/first");
        String text = "etcd: %s\nservices: {name: shop.Late, to: 'dns:///a'}";
        Path file = Files.writeString(directory.resolve("g.yaml"), text.formatted(etcd.endpoint()));
        access = GatewayFile.read(file).etcd();
        Optional<RegistryAccess> same = access;
        revision =
            await()
                .ignoreException(IOException.class)
                .until(
                    () -> {
                      var read = new StoredDescriptors(upstreams, same, cache);
                      read.inRegistry(place);
                      return read;
                    },
                    read -> true);
      }

      assertThat(revision.inRegistry(place)).isSameAs(revision.inRegistry(place));
      assertThatThrownBy(() -> revision.inRegistry("registry:///gateway/other"))
          .as("the configuration is not fetched again")
          .hasMessageEndingWith("no such entry");
      var next = new StoredDescriptors(upstreams, access, cache);
      assertThatThrownBy(() -> next.inRegistry(place))
          .hasMessageContaining("the registry does not answer")
          .isSameAs(catchThrowable(() -> next.inRegistry(place)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "{a: ", "- "})
  void a_file_that_is_nested_too_deeply_is_rejected_and_keeps_the_routes(
      String level, @TempDir Path directory) throws Exception {
    Files.write(directory.resolve("a.pb"), descriptors("/a"));
    try (LiveRoutes routes = new LiveRoutes(new CompositeMeterRegistry(), List.of())) {
      change(routes, directory, "services: {name: shop.Late, to: 'dns:///a', descriptors: a.pb}");

      assertThatThrownBy(() -> change(routes, directory, "services:\n  " + level.repeat(100_000)))
          .isInstanceOf(GatewayConfigException.class)
          .hasMessageContaining("gateway.yaml: is nested too deeply");
      assertThat(routes.get().lines()).containsExactly("GET    /a → shop.Late.Get");
    }
  }

  @Test
  void changed_descriptor_file_is_applied(@TempDir Path directory) throws Exception {
    Path set = Files.write(directory.resolve("late.pb"), descriptors("/first"));
    Path file =
        Files.writeString(
            directory.resolve("gateway.yaml"),
            "services: {name: shop.Late, to: 'dns:///a', descriptors: late.pb}");
    try (LiveRoutes routes =
        new LiveRoutes(new CompositeMeterRegistry(), List.of(), Duration.ofMillis(10))) {
      routes.change(GatewayFile.read(file));
      await()
          .untilAsserted(() ->
              assertThat(routes.get().lines()).containsExactly("GET    /first → shop.Late.Get"));
      Files.write(set, descriptors("/second"));
      await()
          .untilAsserted(() ->
              assertThat(routes.get().lines()).containsExactly("GET    /second → shop.Late.Get"));
    }
  }
}
