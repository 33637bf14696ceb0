package com.example.local;

import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.Gateway;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** PostgreSQL, etcd, the services and the gateway, all on the loopback interface. */
final class LocalShop implements AutoCloseable {
  final List<Service> services = new CopyOnWriteArrayList<>();
  final Client client;
  private final EmbeddedPostgres postgres;
  private final EtcdNode etcd;
  private final Gateway gateway;

  /** Starts everything. A port of 0 chooses a free one; the first order instance gets the next. */
  LocalShop(int replicas, int port) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> services.forEach(Service::kill)));
    postgres =
        EmbeddedPostgres.builder()
            .setLocaleConfig("locale", "C")
            .setServerConfig("listen_addresses", "127.0.0.1")
            .start();
    etcd = EtcdNode.start(Files.createTempDirectory("etcd"));
    for (String name : List.of("orders", "payments")) {
      try (Connection connection = postgres.getPostgresDatabase().getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("create database " + name);
      }
      for (int i = 0; i < replicas; i++) {
        int own = port == 0 ? freePort() : port + 1 + services.size();
        services.add(new Service(name, own, properties(name)));
        services.getLast().start();
      }
    }
    for (Service service : services) {
      service.awaitReady();
    }
    String routes =
        Files.readString(Path.of("../gateway.yaml"))
            .replace("127.0.0.1:8080", "127.0.0.1:" + port)
            .replace("http://127.0.0.1:2379", etcd.endpoint());
    gateway = Gateway.start(Files.writeString(Path.of("target/gateway.yaml"), routes));
    client = new Client(gateway.address().getPort());
  }

  private List<String> properties(String name) {
    return List.of(
        "server.address=127.0.0.1",
        "shop.service-password=local-service",
        "shop.operator-password=local",
        "spring.datasource.url=jdbc:postgresql://127.0.0.1:%d/%s"
            .formatted(postgres.getPort(), name),
        "quorate.registry.etcd=" + etcd.endpoint(),
        "quorate.registry.host=127.0.0.1",
        "quorate.console.enabled=" + name.equals("orders"));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() throws IOException {
    services.forEach(Service::kill);
    gateway.close();
    etcd.close();
    postgres.close();
  }
}
