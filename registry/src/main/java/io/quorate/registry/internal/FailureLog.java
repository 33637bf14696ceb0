package io.quorate.registry.internal;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the failures of one etcd member with its address and their reason. A reason is logged once,
 * however often the request is retried, and again only after the member has recovered. A member
 * that keeps alternating between success and failure is limited to {@value #BURST} warnings, and
 * then to one a minute.
 *
 * <p>Used on the {@link EventLoop}, except for {@link #current}.
 */
final class FailureLog {
  private static final int BURST = 10;
  private static final long REFILL_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int REASONS_MAX = 16;
  private static final int PART_CHARS_MAX = 200;
  private static final int CAUSES_MAX = 8;

  /** The scope of a failure that affects all methods, and ends with any response. */
  private static final String ALL_METHODS = "";

  private final Logger log;
  private final EventLoop loop;
  private final String address;

  /** The reasons that were logged, each with the method whose success ends it. */
  private final Map<String, String> logged = new LinkedHashMap<>();

  /** The scope of {@link #current}. */
  private String currentScope = ALL_METHODS;

  private volatile @Nullable String current;

  /** The time at which the token bucket that limits warnings is full again. */
  private long refilledNanos;

  FailureLog(Logger log, EventLoop loop, String address) {
    this.log = log;
    this.loop = loop;
    this.address = address;
    refilledNanos = loop.nanos();
  }

  /** Returns the address and the latest reason, or null if the member is healthy; any thread. */
  @Nullable String current() {
    return current;
  }

  /** Records that the member could not be reached, or could not serve any request. */
  void unavailable(Status status) {
    failed("registry.etcd.unavailable", ALL_METHODS, status);
  }

  /** Records that the member rejected a request, while it may accept those of other methods. */
  void refused(MethodDescriptor<?, ?> method, Status status) {
    failed("registry.etcd.refused", method.getFullMethodName(), status);
  }

  private void failed(String event, String scope, Status status) {
    String reason = describe(status);
    current = address + ": " + reason;
    currentScope = scope;
    if (!logged.containsKey(reason) && takeFromBudget()) {
      if (logged.size() == REASONS_MAX) {
        logged.remove(logged.keySet().iterator().next());
      }
      logged.put(reason, scope);
      log.warn("{} address={} why={}", event, address, reason);
    }
  }

  private boolean takeFromBudget() {
    long now = loop.nanos();
    long debt = Math.max(0, refilledNanos - now);
    if (debt > (BURST - 1) * REFILL_NANOS) {
      return false;
    }
    refilledNanos = now + debt + REFILL_NANOS;
    return true;
  }

  /** Records a successful response. */
  void succeeded(MethodDescriptor<?, ?> method) {
    recovered(method.getFullMethodName());
  }

  /** Records a successful probe, which ends no refusal. */
  void reachable() {
    recovered(ALL_METHODS);
  }

  private void recovered(String method) {
    if (current != null && ends(method, currentScope)) {
      current = null;
    }
    if (!logged.isEmpty()
        && logged.values().removeIf(scope -> ends(method, scope))
        && logged.isEmpty()) {
      log.info("registry.etcd.recovered address={}", address);
    }
  }

  private static boolean ends(String succeeded, String scope) {
    return scope.equals(ALL_METHODS) || scope.equals(succeeded);
  }

  /** gRPC describes most transport failures as "io exception": the reason is in the root cause. */
  private static String describe(Status status) {
    StringBuilder text = new StringBuilder(status.getCode().name());
    if (status.getDescription() != null) {
      text.append(": ").append(firstLine(status.getDescription()));
    }
    Throwable root = status.getCause();
    for (int i = 0; root != null && root.getCause() != null && i < CAUSES_MAX; i++) {
      root = root.getCause();
    }
    if (root != null) {
      text.append(" (").append(root.getClass().getSimpleName());
      if (root.getMessage() != null) {
        text.append(": ").append(firstLine(root.getMessage()));
      }
      text.append(')');
    }
    return text.toString();
  }

  private static String firstLine(String text) {
    String line = text.lines().findFirst().orElse("");
    return line.length() <= PART_CHARS_MAX ? line : line.substring(0, PART_CHARS_MAX) + "...";
  }
}
