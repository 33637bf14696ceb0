package io.quorate.registry;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which instances a view shows when keys disappear. An instance that shuts down gracefully
 * is {@code DRAINING} first. If more than half of the instances disappear without that, within a
 * short time, their registrations were more likely lost than the instances, so they are held: shown
 * for a while longer, with a mark in their metadata.
 */
final class LossGuard {
  /** Losses within this time count together. */
  private static final Duration TOGETHER = Duration.ofSeconds(10);

  private record Lost(Instance instance, long nanos) {}

  private final Duration hold;
  private SortedMap<String, Instance> present = new TreeMap<>();

  /** What has vanished lately, the earliest first. */
  private final Map<String, Lost> lost = new LinkedHashMap<>();

  /** Whether the lost ones are shown, and since when. */
  private boolean isHolding;

  private long holdingNanos;

  LossGuard(Duration hold) {
    this.hold = hold;
  }

  /** Takes over the map of the instances that are registered now, by id. */
  void update(SortedMap<String, Instance> now, long nanos) {
    present.forEach(
        (id, before) -> {
          if (!now.containsKey(id) && before.status() != Instance.Status.DRAINING) {
            lost.remove(id); // The latest loss counts, and goes to the end.
            lost.put(id, new Lost(before.metadata(ServiceSnapshot.HELD, "true"), nanos));
          }
        });
    now.keySet().forEach(lost::remove);
    present = now;
    pass(nanos);
    if (!isHolding && lost.size() > present.size() && hold.isPositive()) {
      isHolding = true;
      holdingNanos = nanos;
    }
  }

  /** Time has passed; returns whether what is shown has changed. */
  boolean pass(long nanos) {
    if (isHolding && (lost.size() <= present.size() || nanos - holdingNanos >= hold.toNanos())) {
      isHolding = false;
      lost.clear();
      return true;
    }
    if (!isHolding) {
      lost.values().removeIf(each -> nanos - each.nanos >= TOGETHER.toNanos());
    }
    return false;
  }

  /** The instances that are registered, by id. */
  SortedMap<String, Instance> registered() {
    return present;
  }

  /** How many instances are shown although they are not registered. */
  int held() {
    return isHolding ? lost.size() : 0;
  }

  /** All that are shown, by id. */
  List<Instance> shown() {
    if (!isHolding) {
      return List.copyOf(present.values());
    }
    Map<String, Instance> shown = new TreeMap<>(present);
    lost.forEach((id, each) -> shown.put(id, each.instance));
    return List.copyOf(shown.values());
  }
}
