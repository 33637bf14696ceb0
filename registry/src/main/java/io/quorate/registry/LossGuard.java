package io.quorate.registry;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Protects a view against a mass loss of registrations, like Eureka's self-preservation mode.
 *
 * <p>An instance that shuts down gracefully becomes {@code DRAINING} first. If more than half of
 * the instances disappear within a short window without draining, it is more likely that their
 * leases expired than that they all crashed. They are then <em>held</em>: they stay in the view for
 * a limited time, with a marker in their metadata.
 */
final class LossGuard {
  /** The window within which losses are counted together. */
  private static final Duration LOSS_WINDOW = Duration.ofSeconds(10);

  private record Lost(Instance instance, long nanos) {}

  private final Duration hold;
  private SortedMap<String, Instance> present = new TreeMap<>();

  /** The instances that recently disappeared without draining, oldest loss first. */
  private final Map<String, Lost> lost = new LinkedHashMap<>();

  /** Whether the lost instances are being held, which began at {@code holdingNanos}. */
  private boolean isHolding;

  private long holdingNanos;

  LossGuard(Duration hold) {
    this.hold = hold;
  }

  /** Replaces the registered instances, keyed by id. Takes ownership of the map. */
  void update(SortedMap<String, Instance> now, long nanos) {
    present.forEach((id, before) -> {
      if (!now.containsKey(id) && before.status() != Instance.Status.DRAINING) {
        lost.remove(id); // Reinsert it, to keep the map in order of loss.
        lost.put(id, new Lost(before.metadata(ServiceSnapshot.HELD, "true"), nanos));
      }
    });
    now.keySet().forEach(lost::remove);
    present = now;
    expire(nanos);
    if (!isHolding && lost.size() > present.size() && hold.isPositive()) {
      isHolding = true;
      holdingNanos = nanos;
    }
  }

  /** Expires old losses and a hold that is no longer due. Returns whether a hold has ended. */
  boolean expire(long nanos) {
    if (isHolding && (lost.size() <= present.size() || nanos - holdingNanos >= hold.toNanos())) {
      isHolding = false;
      lost.clear();
      return true;
    }
    if (!isHolding) {
      lost.values().removeIf(each -> nanos - each.nanos >= LOSS_WINDOW.toNanos());
    }
    return false;
  }

  /** The instances that are registered, by id. */
  SortedMap<String, Instance> registered() {
    return present;
  }

  /** Returns the number of held instances. */
  int held() {
    return isHolding ? lost.size() : 0;
  }

  /** Returns the registered and the held instances, sorted by id. */
  List<Instance> visible() {
    if (!isHolding) {
      return List.copyOf(present.values());
    }
    Map<String, Instance> visible = new TreeMap<>(present);
    lost.forEach((id, each) -> visible.put(id, each.instance));
    return List.copyOf(visible.values());
  }
}
