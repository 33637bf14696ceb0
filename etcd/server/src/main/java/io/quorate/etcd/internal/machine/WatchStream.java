package io.quorate.etcd.internal.machine;

import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The watchers that are multiplexed on one watch stream. Confined to the state machine's thread.
 *
 * <p>Events are never buffered for a slow client. Its watchers become <em>unsynced</em>, and catch
 * up from the store's history when the client is ready again. A watcher must not skip an event
 * silently, so it is cancelled if the history that it needs has been compacted by then.
 */
public final class WatchStream {
  private static final byte[] FIRST_KEY = {0};
  private static final long NO_WATCHER = -1;

  /** The size at which a batch of events is ended, at the next revision boundary. */
  private static final int RESPONSE_BYTES = 1 << 20;

  /** The number of changes to scan before yielding the thread to commands; takes about 1 ms. */
  private static final int CHANGES_MAX = 20_000;

  /** The sink that delivers a stream's responses to its client. */
  public interface Outlet {
    /** Returns whether flow control allows another response to be sent. */
    boolean isReady();

    /** Sends a response, whose header contains only the revision. */
    void send(WatchResponse response);
  }

  private final Watches watches;
  private final Outlet outlet;
  private final Map<Long, Watcher> watchers = new HashMap<>();

  /** The watchers that may have unsent events. All others are up to date. */
  private final Set<Watcher> unsynced = new LinkedHashSet<>();

  /** The ids of watchers cancelled by a compaction, reserved until the client cancels them too. */
  private final Set<Long> compactedIds = new HashSet<>();

  /** Whether a progress request is pending. It waits until all watchers are synced. */
  private boolean wantsProgress;

  /** Whether a history scan has yielded the thread and is scheduled to resume. */
  private boolean isScanScheduled;

  private long nextId;

  WatchStream(Watches watches, Outlet outlet) {
    this.watches = watches;
    this.outlet = outlet;
  }

  /** Handles a create, cancel or progress request. */
  public void request(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> {
        wantsProgress = true;
        send();
      }
      case REQUESTUNION_NOT_SET -> {}
    }
  }

  private WatchResponse.Builder response(long watcher) {
    return WatchResponse.newBuilder().setHeader(Ranges.header(watches.store())).setWatchId(watcher);
  }

  private void create(WatchCreateRequest spec) {
    byte[] key = spec.getKey().isEmpty() ? FIRST_KEY : spec.getKey().toByteArray();
    KeyRange range = KeyRange.of(key, spec.getRangeEnd().toByteArray());
    long id = spec.getWatchId();
    if (range.isEmpty()) {
      refuse("mvcc: watcher range is empty");
      return;
    }
    if (id != 0 && isTaken(id)) {
      refuse("mvcc: duplicate watch ID provided on the WatchStream");
      return;
    }
    if (id == 0) {
      while (isTaken(nextId)) {
        nextId++;
      }
      id = nextId++;
    }
    long revision = watches.store().revision();
    long from = spec.getStartRevision() == 0 ? revision + 1 : spec.getStartRevision();
    Watcher watcher = new Watcher(this, id, range, spec, from);
    watcher.lastSentNanos = watches.nanos();
    if (from <= revision) {
      unsynced.add(watcher);
    }
    watchers.put(id, watcher);
    watches.index().add(watcher);
    outlet.send(response(id).setCreated(true).build());
    send();
  }

  private boolean isTaken(long id) {
    return watchers.containsKey(id) || compactedIds.contains(id);
  }

  private void refuse(String why) {
    outlet.send(
        response(NO_WATCHER).setCreated(true).setCanceled(true).setCancelReason(why).build());
  }

  private void cancel(long id) {
    Watcher watcher = watchers.get(id);
    if (watcher != null) {
      remove(watcher);
    }
    if (watcher != null || compactedIds.remove(id)) {
      outlet.send(response(id).setCanceled(true).build());
    }
  }

  private void remove(Watcher watcher) {
    watchers.remove(watcher.id);
    unsynced.remove(watcher);
    watches.index().remove(watcher);
  }

  void reportProgress(long due) {
    for (Watcher watcher : watchers.values()) {
      if (watcher.spec.getProgressNotify()
          && !unsynced.contains(watcher)
          && !isAhead(watcher)
          && watcher.lastSentNanos - due <= 0
          && outlet.isReady()) {
        watcher.lastSentNanos = watches.nanos();
        outlet.send(response(watcher.id).build());
      }
    }
  }

  /**
   * Marks a watcher as unsynced because of an event. If it was synced until now, it has no earlier
   * unsent events, so its scan can start at this revision.
   */
  void markUnsynced(Watcher watcher, long revision) {
    if (unsynced.add(watcher)) {
      watcher.next = revision;
    }
  }

  /**
   * Sends the events that the watchers missed because a snapshot replaced the state.
   *
   * @param seen the latest revision before the snapshot was installed
   */
  void resync(long seen) {
    for (Watcher watcher : watchers.values()) {
      if (!unsynced.contains(watcher)) {
        watcher.next = Math.max(watcher.next, seen + 1);
      }
      if (watcher.next <= watches.store().revision()) {
        unsynced.add(watcher);
      }
    }
    send();
  }

  /** Sends pending events, round-robin among the watchers, for as long as flow control allows. */
  public void send() {
    if (isScanScheduled) {
      return;
    }
    int left = CHANGES_MAX;
    while (!unsynced.isEmpty() && outlet.isReady()) {
      if (left <= 0) {
        isScanScheduled = true;
        watches.later(this::resumeScan);
        return;
      }
      Watcher next = unsynced.iterator().next();
      unsynced.remove(next);
      left -= sendNext(next, left);
    }
    if (wantsProgress && unsynced.isEmpty()) {
      wantsProgress = false;
      if (watchers.values().stream().noneMatch(this::isAhead)) {
        outlet.send(response(NO_WATCHER).build());
      }
    }
  }

  /**
   * Whether a watcher starts beyond the next revision. Its client resumes from the revision of a
   * progress notification, so one from this node would move it backwards.
   */
  private boolean isAhead(Watcher watcher) {
    return watcher.next > watches.store().revision() + 1;
  }

  /** Returns whether any watcher can still receive events. */
  public boolean hasWatchers() {
    return !watchers.isEmpty();
  }

  private void resumeScan() {
    isScanScheduled = false;
    send();
  }

  /** Sends a watcher's next batch of events, if any. Returns the number of changes scanned. */
  private int sendNext(Watcher watcher, int changesMax) {
    Store store = watches.store();
    if (watcher.next < store.compacted()) {
      remove(watcher);
      compactedIds.add(watcher.id);
      outlet.send(
          WatchResponse.newBuilder()
              .setWatchId(watcher.id)
              .setCanceled(true)
              .setCompactRevision(store.compacted())
              .build());
      return 0;
    }
    List<Event> events = new ArrayList<>();
    long[] last = {watcher.next - 1};
    int[] bytes = {0};
    int[] seen = {0};
    boolean[] isTruncated = {false};
    store.visitChanges(
        watcher.range,
        watcher.next,
        change -> {
          if (change.modified() != last[0]
              && (bytes[0] >= RESPONSE_BYTES || seen[0] >= changesMax)) {
            isTruncated[0] = true;
            return false;
          }
          seen[0]++;
          last[0] = change.modified();
          if (watcher.matches(change)) {
            Event event = watcher.event(store, change);
            bytes[0] += event.getSerializedSize();
            events.add(event);
          }
          return true;
        });
    watcher.next = isTruncated[0] ? last[0] + 1 : store.revision() + 1;
    if (isTruncated[0]) {
      unsynced.add(watcher);
    }
    if (!events.isEmpty()) {
      watcher.lastSentNanos = watches.nanos();
      sendAll(watcher, events);
    }
    return seen[0];
  }

  /** Sends a batch of events, in fragments if it is too large and the client allows that. */
  private void sendAll(Watcher watcher, List<Event> events) {
    WatchResponse.Builder next = response(watcher.id);
    int bytes = 0;
    for (Event event : events) {
      int size = event.getSerializedSize();
      if (watcher.spec.getFragment() && bytes > 0 && bytes + size > RESPONSE_BYTES) {
        outlet.send(next.setFragment(true).build());
        next = response(watcher.id);
        bytes = 0;
      }
      next.addEvents(event);
      bytes += size;
    }
    outlet.send(next.build());
  }

  /** Closes the stream and removes its watchers. */
  public void close() {
    watchers.values().forEach(watches.index()::remove);
    watchers.clear();
    unsynced.clear();
    watches.remove(this);
  }
}
