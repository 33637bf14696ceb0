package io.quorate.registry.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.etcd.EtcdFake;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Starts Spring Boot applications that share one in-memory etcd. */
final class Applications implements AutoCloseable {
  /** The default timeout of 3 s is too short for the first call of a JVM on a busy machine. */
  static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  final EtcdFake etcd = EtcdFake.start();

  /** A separate registry, which stands for other processes. */
  final Registry others = Registry.connect(EtcdAddress.of(etcd.channel()), LONG_TIMEOUTS);

  private final List<ConfigurableApplicationContext> started = new ArrayList<>();

  /** An application whose web server responds with its port. */
  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @RestController
  static class Server {
    private final Environment environment;

    Server(Environment environment) {
      this.environment = environment;
    }

    @GetMapping("/")
    String respond() {
      return environment.getRequiredProperty("local.server.port");
    }
  }

  /** An application that calls services through Spring Cloud LoadBalancer. */
  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Client {
    @Bean
    @LoadBalanced
    RestClient.Builder clients() {
      return RestClient.builder();
    }
  }

  /** Returns a port below the ephemeral range, which stays free after its server has stopped. */
  static int freePort() throws IOException {
    for (int port = 31_000 + (int) (ProcessHandle.current().pid() % 1_000); ; port++) {
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException taken) {
        // The next one may be free.
      }
    }
  }

  static int port(ConfigurableApplicationContext server) {
    return server.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
  }

  /** Calls a service by its name, as an application does. */
  static int call(ConfigurableApplicationContext client) {
    RestClient calls = client.getBean(RestClient.Builder.class).build();
    return Integer.parseInt(
        requireNonNull(calls.get().uri("http://orders/").retrieve().body(String.class)));
  }

  ConfigurableApplicationContext server(String... properties) {
    return start(new SpringApplicationBuilder(Server.class), properties);
  }

  ConfigurableApplicationContext client(String... properties) {
    return start(
        new SpringApplicationBuilder(Client.class).web(WebApplicationType.NONE), properties);
  }

  /** Starts an application that is given this etcd as a bean, and a long timeout for it. */
  ConfigurableApplicationContext start(SpringApplicationBuilder application, String... properties) {
    RegistryConfigCustomizer patient = config -> config.timeout(LONG_TIMEOUTS.timeout());
    ApplicationContextInitializer<ConfigurableApplicationContext> beans =
        context -> {
          context.getBeanFactory().registerSingleton("etcdAddress", EtcdAddress.of(etcd.channel()));
          context.getBeanFactory().registerSingleton("patient", patient);
        };
    return startAlone(application.initializers(beans), properties);
  }

  /** Starts an application without the shared etcd's address bean. */
  ConfigurableApplicationContext startAlone(
      SpringApplicationBuilder application, String... properties) {
    ConfigurableApplicationContext context =
        application
            .bannerMode(Banner.Mode.OFF)
            .registerShutdownHook(false)
            .properties(
                "server.address=127.0.0.1",
                "server.port=0",
                "spring.application.name=orders",
                "quorate.registry.host=127.0.0.1",
                "logging.level.root=off")
            .properties(properties)
            .run();
    started.add(context);
    return context;
  }

  @Override
  public void close() {
    started.forEach(ConfigurableApplicationContext::close);
    others.close();
    etcd.close();
  }
}
