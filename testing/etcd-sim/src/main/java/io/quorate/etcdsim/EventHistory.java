package io.quorate.etcdsim;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.Event.EventType;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the key events and lease expirations of a run from the first node that applies each
 * command, and checks that the other nodes produce the same events.
 */
final class EventHistory {
  private final List<Event> events = new ArrayList<>();

  /** When each lease ended, in the time of the simulation. */
  private final Map<Long, Long> ended = new HashMap<>();

  private final Set<Long> granted = new HashSet<>();
  private final Consumer<String> onViolation;
  private long revision = 1;
  private long lastIndex;

  /** The same events by revision. */
  private final Map<Long, List<Event>> byRevision = new HashMap<>();

  EventHistory(Consumer<String> onViolation) {
    this.onViolation = onViolation;
  }

  List<Event> events() {
    return events;
  }

  long revision() {
    return revision;
  }

  /** When a lease ended; null if it has not. */
  @Nullable Long endOf(long lease) {
    return ended.get(lease);
  }

  /** A node has applied the entry at an index. */
  void applied(EtcdMachine machine, long index, long timeNanos) {
    Store store = machine.keys().latest();
    if (index <= lastIndex) {
      if (store.compacted() < store.revision()
          && !keys(changes(store, store.revision()))
              .equals(keys(byRevision.getOrDefault(store.revision(), List.of())))) {
        onViolation.accept("revision %d differs between nodes".formatted(store.revision()));
      }
      return;
    }
    lastIndex = index;
    if (store.revision() > revision) {
      revision = store.revision();
      List<Event> all = changes(store, revision);
      byRevision.put(revision, all);
      events.addAll(all);
    }
    machine.leases().all().forEach(lease -> granted.add(lease.id()));
    granted.stream()
        .filter(lease -> machine.leases().get(lease) == null)
        .forEach(lease -> ended.putIfAbsent(lease, timeNanos));
  }

  /**
   * Returns the key-value pairs without their previous values, which may be compacted on some
   * nodes.
   */
  private static List<KeyValue> keys(List<Event> events) {
    return events.stream().map(Event::getKv).toList();
  }

  /** The events of one revision, the latest. */
  private static List<Event> changes(Store store, long revision) {
    List<Event> all = new ArrayList<>();
    store.visitChanges(
        revision,
        change -> {
          all.add(event(store, change));
          return true;
        });
    return all;
  }

  private static Event event(Store store, Version change) {
    Event.Builder event =
        Event.newBuilder()
            .setType(change.isLive() ? EventType.PUT : EventType.DELETE)
            .setKv(keyValue(change));
    Version before = store.beforeRevision(change);
    return before == null ? event.build() : event.setPrevKv(keyValue(before)).build();
  }

  private static KeyValue keyValue(Version version) {
    KeyValue.Builder kv =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFrom(version.key()))
            .setModRevision(version.modified());
    return version.isLive()
        ? kv.setCreateRevision(version.created())
            .setValue(ByteString.copyFrom(version.value()))
            .build()
        : kv.build();
  }
}
