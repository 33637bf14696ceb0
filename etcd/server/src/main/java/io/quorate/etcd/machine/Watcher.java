package io.quorate.etcd.machine;

import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchCreateRequest.FilterType;
import io.quorate.etcd.store.KeyRange;
import io.quorate.etcd.store.Store;
import io.quorate.etcd.store.Version;

/** What one watcher wants to see, and what it has seen. */
final class Watcher {
  final WatchStream stream;
  final long id;
  final KeyRange range;
  final WatchCreateRequest wanted;

  /** All events before this revision were sent. */
  long next;

  /** When something was sent last, for progress reports. */
  long toldNanos;

  Watcher(WatchStream stream, long id, KeyRange range, WatchCreateRequest wanted, long next) {
    this.stream = stream;
    this.id = id;
    this.range = range;
    this.wanted = wanted;
    this.next = next;
  }

  /** Whether a change is to be sent. */
  boolean sees(Version change) {
    FilterType left = change.isLive() ? FilterType.NOPUT : FilterType.NODELETE;
    return change.modified() >= next
        && range.contains(change.key())
        && !wanted.getFiltersList().contains(left);
  }

  Event event(Store store, Version change) {
    Event.Builder event =
        Event.newBuilder()
            .setType(change.isLive() ? Event.EventType.PUT : Event.EventType.DELETE)
            .setKv(Ranges.keyValue(change, false));
    // A key that a transaction deletes and creates again has none, as in etcd.
    boolean isCreated = change.isLive() && change.created() == change.modified();
    Version before = wanted.getPrevKv() && !isCreated ? store.beforeRevision(change) : null;
    if (before != null) {
      event.setPrevKv(Ranges.keyValue(before, false));
    }
    return event.build();
  }
}
