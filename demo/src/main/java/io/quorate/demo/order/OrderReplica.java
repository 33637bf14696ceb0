package io.quorate.demo.order;

import static java.util.Objects.requireNonNull;

import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptor;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.demo.database.Databases;
import io.quorate.demo.database.Department;
import io.quorate.demo.discovery.NamedChannels;
import io.quorate.demo.discovery.NamedServer;
import io.quorate.demo.runtime.ServiceRuntime;
import io.quorate.demo.wire.Order;
import io.quorate.demo.wire.StandingReply;
import io.quorate.resilience.Importance;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica of the order service, which runs saga, TCC and two-phase commit coordinators on a log
 * shared by all replicas.
 */
public final class OrderReplica {
  /** The name of the order service in the registry. */
  public static final String NAME = "order";

  /**
   * The lease on a replica's transactions. It is half the default, so that someone watching the
   * demo soon sees another replica take over.
   */
  public static final Duration LEASE = Duration.ofSeconds(5);

  private static final Logger LOGGER = LoggerFactory.getLogger(OrderReplica.class);

  /** The policy for calls to participants. It has no retries, because the coordinators retry. */
  private static final PolicyConfig CALLS = PolicyConfig.parse("attempts=1, openMax=1s");

  private final ServiceRuntime runtime;
  private final NamedChannels services;
  private final Activity activity;
  private final JoinableLog log;
  private final WalletPayment wallet;
  private final @Nullable Settlement settlement;
  private final SagaDefinition<Order> placeOrder;
  private final SagaCoordinator sagas;

  /** Joins the other replicas, and resumes transactions from then on. */
  public OrderReplica(ServiceRuntime runtime) throws SQLException {
    this.runtime = runtime;
    services = new NamedChannels(runtime.registry());
    Map<Department, ManagedChannel> channels = new EnumMap<>(Department.class);
    for (Department department : Department.SERVICES) {
      Policy policy = Policy.of(department.lowerName(), CALLS).importance(Importance.CRITICAL);
      policy.report(runtime.telemetry().sdk());
      channels.put(department, services.to(department.lowerName(), policy));
    }
    // The log has its own pool, so that other queries cannot delay the renewal of the lease.
    log =
        JdbcTransactionLog.open(JdbcLogConfig.builder(runtime.pool(Department.ORDERS, 10)).build());
    RuntimeConfig config =
        RuntimeConfig.defaults()
            .withLease(LEASE)
            .withObserver(TxTelemetry.of(runtime.telemetry().sdk()));
    DataSource orders = runtime.pool(Department.ORDERS, 4);
    wallet =
        new WalletPayment(
            log,
            config,
            requireNonNull(channels.get(Department.PAYMENT)),
            orders,
            runtime::settings);
    settlement = settlement(log, config, runtime);
    placeOrder =
        new PlaceOrder(channels, runtime::settings, wallet::pay, new LocalDecisions(orders))
            .definition();
    activity = new Activity(log, placeOrder, Thread::startVirtualThread);
    sagas = SagaCoordinator.share(log, config.withObserver(activity), placeOrder);
  }

  /**
   * Starts the periodic transfer of captured payments (the tills) to the bank. Returns null if
   * PostgreSQL has prepared transactions disabled.
   */
  private static @Nullable Settlement settlement(
      JoinableLog log, RuntimeConfig config, ServiceRuntime runtime) throws SQLException {
    Databases databases = runtime.environment().databases();
    if (!databases.server().canPrepare()) {
      LOGGER.info("the tills are not settled, because max_prepared_transactions is 0");
      return null;
    }
    return new Settlement(
        log,
        config,
        "tills" + databases.suffix(),
        runtime.pool(Department.PAYMENT, 2),
        runtime.pool(Department.BANK, 2));
  }

  /** Starts taking orders. */
  public NamedServer serve() throws IOException {
    runtime.mountOnLoopback("/ops/", TxHttp.operator(sagas.operator(), Set.of()));
    OrderService service =
        new OrderService(
            sagas,
            placeOrder,
            runtime::settings,
            this::standing,
            runtime.environment().consoleUrl());
    // Create no server span: a kill would lose it, leaving a resumed saga without a parent span.
    ServerInterceptor traced = runtime.telemetry().interceptor(false);
    return runtime.serve(builder -> builder.addService(service).intercept(traced), this::close);
  }

  /** Returns this replica's counters, and the number of unfinished transactions of all replicas. */
  private StandingReply standing() {
    List<TxHead> unfinished =
        log.list(EnumSet.of(TxHead.Status.OPEN, TxHead.Status.PARKED), null, Operator.LIMIT_MAX);
    long parked = unfinished.stream().filter(tx -> tx.status() == TxHead.Status.PARKED).count();
    return activity
        .standing()
        .setUnfinished(unfinished.size())
        .setParked((int) parked)
        .setUnavailable(services.unavailable())
        .build();
  }

  /** Runs {@code halt} between the decision and the commits of the next settlement. */
  public void interruptSettlement(Runnable halt) {
    if (settlement != null) {
      settlement.interruptNext(halt);
    }
  }

  private void close() {
    try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
      closing.execute(sagas::close);
      closing.execute(wallet::close);
      if (settlement != null) {
        closing.execute(settlement::close);
      }
    }
    log.close();
  }
}
