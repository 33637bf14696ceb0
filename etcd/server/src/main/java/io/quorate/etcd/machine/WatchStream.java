package io.quorate.etcd.machine;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.store.KeyRange;
import io.quorate.etcd.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The watchers of one stream. Nothing is queued for a client that reads slowly: its watchers fall
 * behind, and are sent the history later. If that is compacted meanwhile, they are cancelled. Used
 * on the state machine's thread.
 *
 * @hidden
 */
@Internal
public final class WatchStream {
  private static final byte[] FIRST_KEY = {0};
  private static final long NO_WATCHER = -1;

  /** A response is sent once it has this size, at the end of a revision. */
  private static final int RESPONSE_BYTES = 1 << 20;

  /** How many changes are looked at before the next command has its turn; takes about 1 ms. */
  private static final int CHANGES_MAX = 20_000;

  /** Takes the responses of a stream to its client. */
  public interface Outlet {
    /** Whether a response would be sent without waiting. */
    boolean isReady();

    /** Sends a response; its header has the revision only. */
    void send(WatchResponse response);
  }

  private final Watches watches;
  private final Outlet outlet;
  private final Map<Long, Watcher> watchers = new HashMap<>();

  /** Those with events that are not sent yet; the others have seen all that concerns them. */
  private final Set<Watcher> behind = new LinkedHashSet<>();

  /** Those that were cancelled by a compaction: the client still has to cancel them itself. */
  private final Set<Long> ended = new HashSet<>();

  /** Whether the client wants to know up to which revision everything was sent. */
  private boolean wantsProgress;

  /** Whether the history is being searched, and goes on after the next commands. */
  private boolean isSearching;

  private long nextId;

  WatchStream(Watches watches, Outlet outlet) {
    this.watches = watches;
    this.outlet = outlet;
  }

  /** Handles a request of the client. */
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

  private void create(WatchCreateRequest wanted) {
    byte[] key = wanted.getKey().isEmpty() ? FIRST_KEY : wanted.getKey().toByteArray();
    KeyRange range = KeyRange.of(key, wanted.getRangeEnd().toByteArray());
    long id = wanted.getWatchId();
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
    long from = wanted.getStartRevision() == 0 ? revision + 1 : wanted.getStartRevision();
    Watcher watcher = new Watcher(this, id, range, wanted, from);
    watcher.toldNanos = watches.nanos();
    if (from <= revision) {
      behind.add(watcher);
    }
    watchers.put(id, watcher);
    watches.index().add(watcher);
    outlet.send(response(id).setCreated(true).build());
    send();
  }

  private boolean isTaken(long id) {
    return watchers.containsKey(id) || ended.contains(id);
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
    if (watcher != null || ended.remove(id)) {
      outlet.send(response(id).setCanceled(true).build());
    }
  }

  private void remove(Watcher watcher) {
    watchers.remove(watcher.id);
    behind.remove(watcher);
    watches.index().remove(watcher);
  }

  void reportProgress(long due) {
    for (Watcher watcher : watchers.values()) {
      if (watcher.wanted.getProgressNotify()
          && !behind.contains(watcher)
          && !isAhead(watcher)
          && watcher.toldNanos - due <= 0
          && outlet.isReady()) {
        watcher.toldNanos = watches.nanos();
        outlet.send(response(watcher.id).build());
      }
    }
  }

  /** There is an event for a watcher. Nothing before it concerns one that was not behind. */
  void hasEvent(Watcher watcher, long revision) {
    if (behind.add(watcher)) {
      watcher.next = revision;
    }
  }

  /**
   * The state was replaced.
   *
   * @param seen the last revision before
   */
  void lookAgain(long seen) {
    for (Watcher watcher : watchers.values()) {
      if (!behind.contains(watcher)) {
        watcher.next = Math.max(watcher.next, seen + 1);
      }
      if (watcher.next <= watches.store().revision()) {
        behind.add(watcher);
      }
    }
    send();
  }

  /** Sends events as long as the client takes them, one response to each watcher in turn. */
  public void send() {
    if (isSearching) {
      return;
    }
    int left = CHANGES_MAX;
    while (!behind.isEmpty() && outlet.isReady()) {
      if (left <= 0) {
        isSearching = true;
        watches.later(this::goOn);
        return;
      }
      Watcher next = behind.iterator().next();
      behind.remove(next);
      left -= sendNext(next, left);
    }
    if (wantsProgress && behind.isEmpty()) {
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

  private void goOn() {
    isSearching = false;
    send();
  }

  /** Sends one response, if there is any; returns how many changes it has looked at. */
  private int sendNext(Watcher watcher, int changesMax) {
    Store store = watches.store();
    if (watcher.next < store.compacted()) {
      remove(watcher);
      ended.add(watcher.id);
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
    boolean[] isCut = {false};
    store.visitChanges(
        watcher.range,
        watcher.next,
        change -> {
          if (change.modified() != last[0]
              && (bytes[0] >= RESPONSE_BYTES || seen[0] >= changesMax)) {
            isCut[0] = true;
            return false;
          }
          seen[0]++;
          last[0] = change.modified();
          if (watcher.sees(change)) {
            Event event = watcher.event(store, change);
            bytes[0] += event.getSerializedSize();
            events.add(event);
          }
          return true;
        });
    watcher.next = isCut[0] ? last[0] + 1 : store.revision() + 1;
    if (isCut[0]) {
      behind.add(watcher);
    }
    if (!events.isEmpty()) {
      watcher.toldNanos = watches.nanos();
      sendAll(watcher, events);
    }
    return seen[0];
  }

  /** Divides the events if the client allows it and they are too large for one response. */
  private void sendAll(Watcher watcher, List<Event> events) {
    WatchResponse.Builder next = response(watcher.id);
    int bytes = 0;
    for (Event event : events) {
      int size = event.getSerializedSize();
      if (watcher.wanted.getFragment() && bytes > 0 && bytes + size > RESPONSE_BYTES) {
        outlet.send(next.setFragment(true).build());
        next = response(watcher.id);
        bytes = 0;
      }
      next.addEvents(event);
      bytes += size;
    }
    outlet.send(next.build());
  }

  /** The client has gone. */
  public void close() {
    watchers.values().forEach(watches.index()::remove);
    watchers.clear();
    behind.clear();
    watches.remove(this);
  }
}
