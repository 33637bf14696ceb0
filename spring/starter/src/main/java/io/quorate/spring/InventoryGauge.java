package io.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.internal.tx.admin.Inventory;
import io.quorate.core.telemetry.TxAttributes;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * The gauge of unfinished sagas by version. Counting reads all of them, so it runs in the
 * background, and less often the longer it takes.
 */
final class InventoryGauge implements SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(InventoryGauge.class);
  private static final String TASK = "quorate-inventory-gauge";
  private static final Duration DELAY_MIN = Duration.ofSeconds(30);

  /**
   * The delay as a multiple of the last count's duration, which limits counting to 2% of the time.
   */
  private static final int DELAY_FACTOR = 49;

  private final SagaCoordinator sagas;
  private final List<ProtocolId> registered;
  private final MultiGauge gauge;
  private final Ticker ticker;
  private volatile Map<Tags, Long> counts = Map.of();
  private volatile @Nullable BackgroundLoop loop;

  InventoryGauge(
      SagaCoordinator sagas, List<ProtocolId> registered, MeterRegistry registry, Ticker ticker) {
    this.sagas = sagas;
    this.registered = registered;
    this.ticker = ticker;
    gauge =
        MultiGauge.builder("quorate.tx.unfinished")
            .description("Unfinished sagas in the log, by definition and current version")
            .register(registry);
  }

  /**
   * Updates the gauge, and returns the delay before the next update. A failure keeps the last
   * values.
   */
  Duration refresh() {
    long start = ticker.nanos();
    try {
      counts = sagas.holdsLog() ? count(sagas.operator()) : Map.of();
      // Existing rows stay registered, because a scrape that missed one would reset its alert.
      gauge.register(
          counts.keySet().stream()
              .<MultiGauge.Row<?>>map(
                  tags -> MultiGauge.Row.of(tags, () -> counts.getOrDefault(tags, 0L)))
              .toList());
    } catch (RuntimeException failed) {
      report(
          failed); // A count that timed out has loaded the database too, so the same delay applies.
    }
    Duration delay = Duration.ofNanos(ticker.nanos() - start).multipliedBy(DELAY_FACTOR);
    return delay.compareTo(DELAY_MIN) > 0 ? delay : DELAY_MIN;
  }

  private Map<Tags, Long> count(Operator operator) {
    Map<Tags, Long> found = new HashMap<>();
    // Report zero for each registered version without sagas. Monitoring then sees that this
    // instance can run the version, even if another instance counts its sagas first.
    registered.stream()
        .filter(operator::canRun)
        .forEach(id -> found.put(tags(id.name(), id.version(), true), 0L));
    for (Inventory.Version each : Inventory.of(operator).versions()) {
      found.put(
          tags(each.definition(), each.version(), Boolean.TRUE.equals(each.runnable())),
          each.unfinished());
    }
    return found;
  }

  private static Tags tags(String name, int version, boolean isRunnable) {
    return Tags.of(TxAttributes.FAMILY.getKey(), SagaDefinition.FAMILY)
        .and(TxAttributes.NAME.getKey(), name)
        .and(TxAttributes.VERSION.getKey(), String.valueOf(version))
        .and(TxAttributes.RUNNABLE.getKey(), String.valueOf(isRunnable));
  }

  private void report(Throwable failure) {
    if (isRunning()) {
      LOG.warn("background task failed task={} cause={}", TASK, failure.toString());
    }
  }

  @Override
  public void start() {
    var started =
        new BackgroundLoop(TASK, DELAY_MIN, this::refresh, (failure, isFirst) -> report(failure));
    loop = started;
    Scheduler.system().start(started, Duration.ZERO);
  }

  @Override
  public void stop() {
    Optional.ofNullable(loop).ifPresent(BackgroundLoop::close);
    loop = null;
  }

  @Override
  public boolean isRunning() {
    return loop != null;
  }
}
