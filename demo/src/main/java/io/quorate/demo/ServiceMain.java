package io.quorate.demo;

import static java.util.Objects.requireNonNull;

import io.quorate.demo.database.Databases;
import io.quorate.demo.database.Department;
import io.quorate.demo.discovery.NamedServer;
import io.quorate.demo.load.InitialData;
import io.quorate.demo.load.OrderMix;
import io.quorate.demo.load.Victim;
import io.quorate.demo.order.OrderReplica;
import io.quorate.demo.process.Lifeline;
import io.quorate.demo.runtime.Environment;
import io.quorate.demo.runtime.ServiceRuntime;
import io.quorate.demo.service.Participants;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process of one service: {@code quorate demo serve} in a container, or a child of the demo.
 */
public final class ServiceMain {
  /** The line that a replica prints once it has stopped between prepare and commit. */
  static final String HALTED = "halted";

  private static final String SERVICES = "one of order, stock, payment, shipping";

  private volatile @Nullable OrderReplica replica;

  private ServiceMain() {}

  /**
   * Runs a child of the demo, which exits with its parent. A line on standard input halts the next
   * settlement (the two-phase commit that transfers payments to the bank) after its prepare phase.
   *
   * @param args the name of the service
   */
  public static void main(String[] args) throws InterruptedException {
    ServiceMain service = new ServiceMain();
    Thread.ofPlatform()
        .daemon()
        .name("lifeline")
        .start(() -> Lifeline.endWithParent(() -> {}, command -> service.haltSettlement()));
    System.exit(service.serve(args[0], new Environment(System.getenv())));
  }

  /**
   * Runs {@code init} or {@code serve NAME}, and returns the exit code.
   *
   * @throws IllegalArgumentException if an argument or an environment variable is invalid
   */
  static int run(List<String> arguments) throws InterruptedException {
    boolean isInit = arguments.getFirst().equals("init");
    int expected = isInit ? 1 : 2;
    if (arguments.size() > expected) {
      throw new IllegalArgumentException(arguments.get(expected) + ": unexpected argument");
    }
    Environment environment = new Environment(System.getenv());
    if (isInit) {
      return init(environment.databases());
    }
    String name = arguments.size() < expected ? "missing" : arguments.get(1);
    if (Stream.of(Victim.values()).noneMatch(service -> service.lowerName().equals(name))) {
      throw new IllegalArgumentException("service: %s (expected: %s)".formatted(name, SERVICES));
    }
    return new ServiceMain().serve(name, environment.checked());
  }

  private static int init(Databases databases) {
    try {
      databases.create();
      InitialData.fill(databases, new OrderMix(0, Options.ORDERS_DEFAULT));
      System.out.println("the databases are ready");
      return 0;
    } catch (SQLException failed) {
      System.err.println("quorate demo init: " + failed.getMessage());
      return 1;
    }
  }

  private int serve(String name, Environment environment) throws InterruptedException {
    try {
      ServiceRuntime runtime = new ServiceRuntime(name, environment);
      NamedServer server;
      if (name.equals(OrderReplica.NAME)) {
        OrderReplica started = new OrderReplica(runtime);
        replica = started;
        server = started.serve();
      } else {
        server = Participants.serve(Department.valueOf(name.toUpperCase(Locale.ROOT)), runtime);
      }
      Lifeline.ready(System.out, Map.of("port", server.server().getPort()));
      server.server().awaitTermination();
      return 0;
    } catch (IOException | SQLException | RuntimeException failed) {
      System.err.printf("quorate demo serve %s: %s%n", name, failed);
      return 1;
    }
  }

  private void haltSettlement() {
    requireNonNull(replica, "replica")
        .interruptSettlement(() -> {
          System.out.println(HALTED);
          new Semaphore(0).acquireUninterruptibly(); // Blocks until the process is killed.
        });
  }
}
