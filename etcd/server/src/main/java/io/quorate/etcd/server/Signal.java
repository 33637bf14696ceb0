package io.quorate.etcd.server;

import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.machine.WatchStream;
import io.quorate.etcd.machine.Watches;

/** Watchers of the server itself: they only want to know that something has changed. */
final class Signal implements WatchStream.Outlet {
  private final Runnable changed;

  private Signal(Runnable changed) {
    this.changed = changed;
  }

  /**
   * Begins to watch, on the state machine's thread; closing the stream ends it.
   *
   * @param changed called on that thread
   */
  static WatchStream on(Watches watches, Runnable changed, WatchCreateRequest... wanted) {
    WatchStream stream = watches.open(new Signal(changed));
    for (WatchCreateRequest each : wanted) {
      stream.request(WatchRequest.newBuilder().setCreateRequest(each).build());
    }
    return stream;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(WatchResponse response) {
    if (!response.getCreated()) {
      changed.run();
    }
  }
}
