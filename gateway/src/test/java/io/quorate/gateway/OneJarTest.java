package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.EtcdNode;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import io.quorate.raft.internal.grpc.OperatorCalls;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Raft, the registry and the gateway without gRPC's service files for resolvers and balancers. An
 * application in one jar keeps one file of each name, which depends on the order of its libraries.
 */
@Tag("extended")
@Timeout(300)
class OneJarTest {
  @TempDir Path files;

  /** Runs a program in a class loader that lacks those files, and optionally a class. */
  static final class Launcher {
    public static void main(String[] arguments) throws Exception {
      List<URL> path = new ArrayList<>();
      for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        path.add(Path.of(each).toUri().toURL());
      }
      ClassLoader packed =
          new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            public Enumeration<URL> findResources(String name) throws IOException {
              return name.matches("META-INF/services/io.grpc.(NameResolver|LoadBalancer)Provider")
                  ? Collections.emptyEnumeration()
                  : super.findResources(name);
            }

            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
              if (name.equals(System.getProperty("removed"))) {
                throw new ClassNotFoundException(name);
              }
              return super.findClass(name);
            }
          };
      Thread.currentThread().setContextClassLoader(packed);
      packed
          .loadClass(Programs.class.getName())
          .getMethod(arguments[0], Path.class)
          .invoke(null, Path.of(arguments[1]));
      System.exit(0);
    }
  }

  /** The applications. */
  public static final class Programs {
    private Programs() {}

    public static void raft(Path unusedDirectory) {
      PeerAddress address = new PeerAddress("localhost", Ports.reserve());
      try {
        OperatorCalls.call(address, null, new byte[0], Duration.ofMinutes(1));
      } catch (TransportException expected) {
        expected.printStackTrace(System.out);
      }
    }

    public static void gateway(Path file) throws Exception {
      try (Gateway gateway = Shop.start(file);
          InputStream item =
              URI.create("http://127.0.0.1:" + gateway.address().getPort() + "/v1/items/tea")
                  .toURL()
                  .openStream()) {
        item.transferTo(System.out);
      }
    }
  }

  @Test
  void raft_connects_and_fails_early_only_without_the_classes() throws IOException {
    assertThat(Command.java(Launcher.class).with("raft", files).runSuccessfully())
        .contains("Connection refused");
    assertThat(
            Command.java(Launcher.class, "-Dremoved=io.grpc.internal.DnsNameResolverProvider")
                .with("raft", files)
                .run()
                .output())
        .contains("name resolver dns is missing", "META-INF/services");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dns:///127.0.0.1:%d", "registry:///shop"})
  void the_gateway_reaches_its_service_by_dns_and_through_the_registry(String target)
      throws Exception {
    try (Shop shop = new Shop();
        EtcdNode etcd = EtcdNode.start(files.resolve("etcd"));
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()))) {
      var unused =
          registry.register(Instance.of("shop", "127.0.0.1").port("grpc", shop.servicePort()));
      String yaml =
          "listen: 127.0.0.1:0\netcd: %s\nservices: {name: shop.Shop, to: '%s'}"
              .formatted(etcd.endpoint(), target.formatted(shop.servicePort()));
      Path file = Files.writeString(files.resolve("gateway.yaml"), yaml);

      assertThat(Command.java(Launcher.class).with("gateway", file).runSuccessfully())
          .contains("\"items/tea\"");
    }
  }
}
