package io.quorate.gateway.internal.config;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.shop.LateProto;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
          .untilAsserted(
              () ->
                  assertThat(routes.get().lines())
                      .containsExactly("GET    /first → shop.Late.Get"));
      put(registry, "/{wrong");
      put(registry, "/second");
      await()
          .untilAsserted(
              () ->
                  assertThat(routes.get().lines())
                      .containsExactly("GET    /second → shop.Late.Get"));
      put(registry, "/{wrong");
      for (int reload = 0; reload < 100; reload++) {
        routes.change(GatewayFile.read(file));
        assertThat(routes.get().lines()).containsExactly("GET    /second → shop.Late.Get");
      }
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
          .untilAsserted(
              () ->
                  assertThat(routes.get().lines())
                      .containsExactly("GET    /first → shop.Late.Get"));
      Files.write(set, descriptors("/second"));
      await()
          .untilAsserted(
              () ->
                  assertThat(routes.get().lines())
                      .containsExactly("GET    /second → shop.Late.Get"));
    }
  }
}
