package io.quorate.etcd.internal.machine;

import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchCreateRequest.FilterType;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.Version;

/** One watch on a key range: its options and its position in the history. */
final class Watcher {
  final WatchStream stream;
  final long id;
  final KeyRange range;
  final WatchCreateRequest spec;

  /** The next revision to send. All earlier events have been sent. */
  long next;

  /** The time of the last response, for scheduling progress notifications. */
  long lastSentNanos;

  Watcher(WatchStream stream, long id, KeyRange range, WatchCreateRequest spec, long next) {
    this.stream = stream;
    this.id = id;
    this.range = range;
    this.spec = spec;
    this.next = next;
  }

  /** Returns whether a change is unsent, in the watched range, and not filtered out. */
  boolean matches(Version change) {
    FilterType excludingFilter = change.isLive() ? FilterType.NOPUT : FilterType.NODELETE;
    return change.modified() >= next
        && range.contains(change.key())
        && !spec.getFiltersList().contains(excludingFilter);
  }

  Event event(Store store, Version change) {
    Event.Builder event =
        Event.newBuilder()
            .setType(change.isLive() ? Event.EventType.PUT : Event.EventType.DELETE)
            .setKv(Ranges.keyValue(change, false));
    // As in etcd, a key that one transaction deletes and recreates has no previous value.
    boolean isCreated = change.isLive() && change.created() == change.modified();
    Version before = spec.getPrevKv() && !isCreated ? store.beforeRevision(change) : null;
    if (before != null) {
      event.setPrevKv(Ranges.keyValue(before, false));
    }
    return event.build();
  }
}
