package io.quorate.demo;

import static java.util.Objects.requireNonNull;

import io.grpc.ManagedChannel;
import io.quorate.demo.check.Audit;
import io.quorate.demo.database.Databases;
import io.quorate.demo.discovery.NamedChannels;
import io.quorate.demo.discovery.Settings;
import io.quorate.demo.load.ShopClient;
import io.quorate.demo.load.Victim;
import io.quorate.demo.process.Launcher;
import io.quorate.demo.process.Lifeline;
import io.quorate.demo.process.Node;
import io.quorate.demo.wire.StandingReply;
import io.quorate.harness.Ports;
import io.quorate.registry.ConfigView;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.resilience.Importance;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The shop's processes. Each service takes any free port, and the others find it by its name in the
 * registry. Thread-safe.
 */
final class Shop implements AutoCloseable {
  private static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);

  private static final List<Victim> PARTICIPANTS =
      List.of(Victim.STOCK, Victim.PAYMENT, Victim.SHIPPING);

  private final Databases databases;
  private final boolean settles;
  private final Etcd etcd;
  private final Registry registry;
  private final ConfigView<Settings> settings;
  private final ServiceDirectory directory;
  private final NamedChannels channels;
  private final ReplicaStatuses replicaStatuses = new ReplicaStatuses();
  private final Map<Victim, List<Node>> services = new EnumMap<>(Victim.class);
  private final Node canaryStock;
  private final ReentrantLock canaryLock = new ReentrantLock();
  private final ShopGateway gateway;
  private final ShopClient customers;
  private volatile boolean isUnderManualControl;

  /**
   * Prepares the shop, and starts nothing yet.
   *
   * @param variables further environment variables for each process
   */
  Shop(
      Launcher launcher,
      Databases databases,
      RunFolder folder,
      Etcd etcd,
      Map<String, String> variables)
      throws IOException, SQLException {
    this.databases = databases;
    this.settles = databases.server().canPrepare();
    this.etcd = etcd;
    Map<String, String> shared = new HashMap<>(variables);
    shared.put("SHOP_DATABASE_URL", databases.serverUrl());
    shared.put("SHOP_DATABASE_SUFFIX", databases.suffix());
    shared.put("SHOP_ETCD", String.join(",", etcd.urls()));
    ServiceNodes nodes = new ServiceNodes(launcher, folder, shared);
    services.put(
        Victim.ORDER,
        List.of(nodes.of("order-1", Victim.ORDER, "1"), nodes.of("order-2", Victim.ORDER, "1")));
    for (Victim service : PARTICIPANTS) {
      services.put(service, List.of(nodes.of(service.lowerName(), service, "1")));
    }
    canaryStock = nodes.of("stock-2", Victim.STOCK, "2");
    gateway = new ShopGateway(launcher, folder.gateway(), etcd, variables);
    registry = Registry.connect(EtcdAddress.of(etcd.urls().toArray(String[]::new)));
    settings = Settings.follow(registry);
    directory = new ServiceDirectory(registry);
    channels = new NamedChannels(registry);
    customers = new ShopClient(gateway.port());
  }

  private record ServiceNodes(Launcher launcher, RunFolder folder, Map<String, String> shared) {
    Node of(String name, Victim service, String version) {
      int statusPort = Ports.reserve();
      Map<String, String> environment = new HashMap<>(shared);
      environment.put("SHOP_STATUS_PORT", Integer.toString(statusPort));
      environment.put("SHOP_VERSION", version);
      environment.put("SHOP_CACHE", folder.cache(name).toString());
      environment.put("OTEL_RESOURCE_ATTRIBUTES", "service.instance.id=" + name);
      List<String> arguments = List.of(service.lowerName());
      return new Node(
          name,
          statusPort,
          Lifeline.READY,
          () -> launcher.start(name, ServiceMain.class, arguments, environment));
    }
  }

  /** Starts the services and the gateway, and waits until the registry shows the services. */
  void start() throws IOException, InterruptedException {
    Node.start(
        Stream.concat(services.values().stream().flatMap(List::stream), Stream.of(gateway.node()))
            .toList());
    for (Victim service : Victim.values()) {
      for (Node node : replicas(service)) {
        requireRegistered(service, node);
      }
    }
  }

  private void requireRegistered(Victim service, Node node)
      throws IOException, InterruptedException {
    if (awaitPort(service, node) == 0) {
      throw new IOException(
          "%s was not found in the registry within %s; see its log"
              .formatted(node.name(), ServiceDirectory.DISCOVERY_TIMEOUT));
    }
  }

  /** Returns all nodes, including the canary even if it is not running. */
  List<Node> nodes() {
    return Stream.of(
            Stream.of(gateway.node()),
            services.values().stream().flatMap(List::stream),
            Stream.of(canaryStock),
            etcd.nodes().stream())
        .flatMap(Function.identity())
        .toList();
  }

  List<Node> replicas(Victim service) {
    return requireNonNull(services.get(service));
  }

  /** Returns the replica of a service that the scripted faults kill. */
  Node first(Victim service) {
    return replicas(service).getFirst();
  }

  /** Returns the service that a node runs, or empty for the gateway and etcd. */
  Optional<Victim> serviceOf(Node node) {
    return node == canaryStock
        ? Optional.of(Victim.STOCK)
        : services.keySet().stream().filter(service -> replicas(service).contains(node)).findAny();
  }

  Etcd etcd() {
    return etcd;
  }

  ShopGateway gateway() {
    return gateway;
  }

  ShopClient customers() {
    return customers;
  }

  ReplicaStatuses replicaStatuses() {
    return replicaStatuses;
  }

  /**
   * Returns whether settlement is enabled. A settlement transfers captured payments from the
   * payment database to the bank database with two-phase commit, so PostgreSQL must allow prepared
   * transactions.
   */
  boolean settles() {
    return settles;
  }

  /**
   * Returns whether a user has injected a fault on the live page, which stops the scripted faults.
   */
  boolean isUnderManualControl() {
    return isUnderManualControl;
  }

  void switchToManualControl() {
    isUnderManualControl = true;
  }

  /** Routes a percentage of the product views to stock version 2, starting it if needed. */
  void canary(int percent) throws IOException, InterruptedException {
    canaryLock.lockInterruptibly();
    try {
      if (percent > 0) {
        startCanary();
      }
      gateway.splitProductViews(percent);
    } finally {
      canaryLock.unlock();
    }
  }

  /** Starts version 2 of the stock service if it is off, and waits until the registry shows it. */
  void startCanary() throws IOException, InterruptedException {
    canaryLock.lockInterruptibly();
    try {
      if (canaryStock.state() == Node.State.OFF) {
        canaryStock.start();
        requireRegistered(Victim.STOCK, canaryStock);
      }
    } finally {
      canaryLock.unlock();
    }
  }

  /** Shuts down version 2 of the stock service, unless it has traffic. */
  void endCanary() throws IOException, InterruptedException {
    canaryLock.lockInterruptibly();
    try {
      if (gateway.canaryPercent() == 0) {
        Node.stop(List.of(canaryStock));
      }
    } finally {
      canaryLock.unlock();
    }
  }

  /** Returns the combined status of the order replicas. */
  StandingReply status() {
    return replicaStatuses.sum(replicas(Victim.ORDER));
  }

  /** Returns how many calls by clients and order replicas failed with {@code UNAVAILABLE}. */
  long unavailable() {
    return customers.unavailable() + channels.unavailable() + status().getUnavailable();
  }

  /**
   * Makes a replica block between the prepare and commit phases of its next settlement. Returns
   * false if settlement is disabled or the replica does not confirm in time.
   */
  boolean haltInSettlement(Node replica) throws InterruptedException {
    return settles
        && replica.process().send("halt")
        && replica.process().readLine(ServiceMain.HALTED, HALT_TIMEOUT).isPresent();
  }

  /** Returns the number of prepared transactions. */
  int prepared() throws IOException {
    try {
      return Audit.prepared(databases);
    } catch (SQLException failed) {
      throw new IOException(failed);
    }
  }

  /** Waits until the registry shows a node's process; returns its port, or 0 on a timeout. */
  int awaitPort(Victim service, Node node) throws InterruptedException {
    return directory.awaitPort(service, node.pid());
  }

  /** Sets the size of the participants' connection pools. */
  void changeConnections(int connections) {
    Settings.change(registry, Settings.CONNECTIONS, connections);
  }

  /** Waits for the participants to apply a pool size, and returns for each whether it has. */
  Map<Victim, Boolean> awaitConnections(int connections) throws InterruptedException {
    Map<Victim, Boolean> changed = new EnumMap<>(Victim.class);
    for (Victim service : PARTICIPANTS) {
      changed.put(service, directory.awaitConnections(service, first(service).pid(), connections));
    }
    return changed;
  }

  /** Sets the artificial delay of the stock service. */
  void delayStock(Duration delay) {
    Settings.change(registry, Settings.STOCK_DELAY, (int) delay.toMillis());
  }

  Duration stockDelay() {
    return Settings.current(settings).stockDelay();
  }

  /** Opens a channel to the stock service for low-priority calls. The caller shuts it down. */
  ManagedChannel stockChannel() {
    String stock = Victim.STOCK.lowerName();
    return channels.to(
        stock, Policy.of(stock, PolicyConfig.defaults()).importance(Importance.SHEDDABLE));
  }

  /** Throws if a process has exited unexpectedly. */
  void check() throws IOException {
    for (Node node : nodes()) {
      node.check();
    }
  }

  /** Shuts down the gateway, the order replicas and then the participants, each gracefully. */
  void shutDown() throws IOException, InterruptedException {
    Node.stop(List.of(gateway.node()));
    Node.stop(replicas(Victim.ORDER));
    Node.stop(
        Stream.concat(PARTICIPANTS.stream().map(this::first), Stream.of(canaryStock)).toList());
  }

  /** Closes this process's connections. The launcher stops the child processes. */
  @Override
  public void close() {
    customers.close();
    replicaStatuses.close();
    registry.close();
  }
}
